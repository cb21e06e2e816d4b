//! The audit events that take rights away or give them back.

use serde_json::Value;

use crate::client::CertificateName;

macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident $name:literal $text:literal,)+) => {
        /// What was taken away.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Kind {
            $($(#[$doc])* $kind,)+
        }

        impl Kind {
            const ALL: &[Self] = &[$(Self::$kind),+];

            /// Its name in events, which never changes.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)+
                }
            }

            /// What it means, for a list behind a number.
            #[must_use]
            pub const fn text(self) -> &'static str {
                match self {
                    $(Self::$kind => $text,)+
                }
            }
        }
    };
}

kinds! {
    /// An access token was revoked.
    AccessToken "access-token" "access tokens revoked",
    /// A refresh token was revoked, or it, its code or its device code was used twice.
    Grant "grant" "refresh tokens ended",
    /// A person took back what they had allowed a client.
    Approval "approval" "approvals of clients taken back",
    /// A person was suspended.
    Suspension "suspension" "people suspended",
    /// A person was deleted.
    Deletion "deletion" "people deleted, who come back suspended",
    /// An account got an earlier end.
    EndTime "end-time" "accounts given an earlier end",
    /// A person ceased to be an administrator.
    Administrator "administrator" "administrators who ceased to be one",
    /// A person ceased to be a reader.
    Reader "reader" "readers who ceased to be one",
    /// Another role was taken from a person.
    Role "role" "roles taken from people, or given an earlier end",
    /// A role was taken from a group.
    GroupRole "group-role" "roles taken from groups, or given an earlier end",
    /// A role of an application was taken from a person.
    AppRole "app-role" "roles of applications taken from people, or given an earlier end",
    /// The same from a group.
    GroupAppRole "group-app-role" "roles of applications taken from groups, or given an earlier end",
    /// A person was taken out of a group that has a role.
    Member "member" "people taken out of groups that have a role",
    /// A person ceased to manage a group.
    Manager "manager" "managers of groups who ceased to be one",
    /// A password was replaced or removed.
    Password "password" "passwords replaced or removed",
    /// A second factor was added or removed, or a recovery code used.
    Factors "factors" "people whose second factors changed",
    /// A certificate, an SSH key or an account elsewhere was taken from a person.
    Identity "identity" "people who lost a certificate, an SSH key or a linked account",
    /// A person's sessions and tokens were ended.
    UserTokens "user-tokens" "people whose tokens were ended",
    /// A client was disabled.
    ClientSuspension "client-suspension" "clients disabled",
    /// A client was deleted.
    ClientDeletion "client-deletion" "clients deleted, which come back disabled",
    /// A client's secret or keys were replaced, or the way in which it proves who it is.
    ClientSecret "client-secret" "client secrets replaced",
    /// A client's tokens were ended.
    ClientTokens "client-tokens" "clients whose tokens were ended",
    /// All tokens of a realm were ended.
    RealmTokens "realm-tokens" "realms whose tokens were ended",
    /// A signing key was withdrawn.
    SigningKey "signing-key" "signing keys withdrawn",
    /// What an audit event says was erased.
    ErasedEvent "erased-event" "audit events erased",
}

impl Kind {
    /// By its name in events.
    pub(super) fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.name() == name)
    }

    /// Whether an event that may be of this kind is.
    fn applies(self, changes: &Value) -> bool {
        let authority = |name: &str| changes.get("authority").is_some_and(|given| given == name);
        match self {
            Self::Administrator => authority("ROLE_ADMIN"),
            Self::Reader => authority("ROLE_READER"),
            Self::ClientTokens => changes.get("tokens_ended") == Some(&Value::Bool(true)),
            // A new secret, or an update of what the client proves itself with.
            Self::ClientSecret => {
                let names = CertificateName::ALL.iter().map(|name| name.name());
                let fields =
                    ["token_endpoint_auth_method", "jwk", "jwks_uri", "registration_access_token", "tokens_ended"];
                fields.into_iter().chain(names).any(|field| changes.get(field).is_some())
            }
            _ => true,
        }
    }
}

/// The effect of an event on somebody's rights.
#[derive(Clone, Copy, Debug)]
pub(super) enum Effect {
    /// Takes it away.
    Takes(&'static [Kind]),
    /// Gives back what an earlier event took.
    GivesBack(&'static [Kind]),
    /// As an earlier restore repeated it: the event says of which kind it is.
    Repeats,
    /// Neither.
    Neither,
}

use Effect::{GivesBack, Neither, Repeats, Takes};

/// Every event of this crate. Groups, policies and settings count as data, and so do members of groups without a role: they return
/// as they were at the point, because that is what a restore is for. Sessions end anyway.
const EVENTS: &[(&str, Effect)] = &[
    ("app_role.define", Neither),
    ("app_role.delete", Neither),
    ("app_role.propose", Neither),
    ("app_role.turn_down", Neither),
    ("audit.erase", Takes(&[Kind::ErasedEvent])),
    ("audit.retain", Neither),
    ("backup.drill", Neither),
    ("client.add_owner", Neither),
    ("client.create", Neither),
    ("client.delete", Takes(&[Kind::ClientDeletion])),
    ("client.disable", Takes(&[Kind::ClientSuspension])),
    ("client.enable", GivesBack(&[Kind::ClientSuspension])),
    ("client.end_tokens", Takes(&[Kind::ClientTokens])),
    // Nobody took anything away: it is done again after a restore.
    ("client.expire", Neither),
    ("client.redeem", Neither),
    ("client.register", Neither),
    ("client.remove_owner", Neither),
    ("client.rotate_secret", Takes(&[Kind::ClientSecret, Kind::ClientTokens])),
    ("client.set_token", Takes(&[Kind::ClientSecret])),
    ("client.update", Takes(&[Kind::ClientSecret])),
    ("cluster.restore", Neither),
    ("cluster.scrub", Neither),
    ("code.reuse", Takes(&[Kind::Grant])),
    ("consent.give", Neither),
    ("consent.remove", Takes(&[Kind::Approval])),
    ("device_code.approve", Neither),
    ("device_code.delayed", Neither),
    ("device_code.deny", Neither),
    ("device_code.reuse", Takes(&[Kind::Grant])),
    ("ending.approve", Neither),
    // The suspension or deletion that comes with it has an event of its own.
    ("ending.stage", Neither),
    ("group.add_manager", GivesBack(&[Kind::Manager])),
    ("group.add_member", Neither),
    ("exchange_policy.create", Neither),
    ("exchange_policy.delete", Neither),
    ("group.create", Neither),
    ("group.delete", Neither),
    ("group.grant_app_role", GivesBack(&[Kind::GroupAppRole])),
    ("group.grant_role", GivesBack(&[Kind::GroupRole])),
    ("group.move", Neither),
    ("group.remove_manager", Takes(&[Kind::Manager])),
    ("group.remove_member", Takes(&[Kind::Member])),
    ("group.update", Neither),
    ("group.withdraw_app_role", Takes(&[Kind::GroupAppRole])),
    ("group.withdraw_role", Takes(&[Kind::GroupRole])),
    ("group_request.approve", Neither),
    ("group_request.create", Neither),
    ("group_request.refuse", Neither),
    ("group_request.withdraw", Neither),
    ("held_end_date.drop", Neither),
    ("held_end_date.hold", Neither),
    // No SCIM key counts after a restore.
    ("idm.add_key", Neither),
    ("idm.agree", Neither),
    ("idm.create", Neither),
    ("idm.delete", Neither),
    ("idm.groups_missing", Neither),
    ("idm.ambiguous", Neither),
    ("idm.remove_key", Neither),
    ("idm.sync", Neither),
    ("idm.update", Neither),
    ("invitation.accept", Neither),
    ("invitation.allow", Neither),
    ("invitation.claim", Neither),
    ("invitation.create", Neither),
    ("invitation.send_again", Neither),
    ("invitation.turn_down", Neither),
    ("invitation.withdraw", Neither),
    // Which keys were withdrawn is found by comparing the states.
    ("key.activate", Neither),
    ("key.allow_eddsa", Neither),
    ("key.import", Neither),
    ("key.publish", Neither),
    ("key.retire", Neither),
    ("key.withdraw", Neither),
    ("letter.reset", Neither),
    ("letter.set", Neither),
    ("link.create", Neither),
    // The same transaction sets a password, which ends all links of the person.
    ("link.redeem", Neither),
    ("message.drop", Neither),
    ("message.retry", Neither),
    ("message.test", Neither),
    ("organisation.delete", Neither),
    ("organisation.set", Neither),
    ("policy_set.save", Neither),
    ("realm.create", Neither),
    ("realm.end_tokens", Takes(&[Kind::RealmTokens])),
    ("realm.update", Neither),
    ("receiver.delete", Neither),
    ("receiver.set", Neither),
    ("receiver.switch_off", Neither),
    ("receiver.switch_on", Neither),
    ("refresh.reuse", Takes(&[Kind::Grant])),
    ("refresh.revoke", Takes(&[Kind::Grant])),
    ("refused", Neither),
    ("registration.apply", Neither),
    ("registration.approve", Neither),
    ("registration.confirm", Neither),
    ("registration.offer", Neither),
    ("registration.refuse", Neither),
    ("registration.send_again", Neither),
    ("restore.repeat", Repeats),
    ("restore.signing_keys", Neither),
    ("restore.vo_signer", Neither),
    ("review.answer", Neither),
    ("review.close", Neither),
    ("review.create", Neither),
    // Who has to sign does so at the next sign-in.
    ("rules.ask_again", Neither),
    ("rules.create", Neither),
    ("rules.delete", Neither),
    ("rules.sign", Neither),
    ("rules.sign_for", Neither),
    ("rules.touch", Neither),
    ("rules.update", Neither),
    ("scope.create", Neither),
    ("scope.delete", Neither),
    ("scope.update", Neither),
    ("scope_policy.create", Neither),
    ("scope_policy.delete", Neither),
    ("scope_policy.update", Neither),
    ("settings.note_mark", Neither),
    ("settings.roll_back", Neither),
    ("settings.update", Neither),
    ("session.end", Neither),
    ("session.sign_out", Neither),
    ("session.start", Neither),
    ("sign_in.delayed", Neither),
    ("sign_in.incomplete", Neither),
    ("token.revoke", Takes(&[Kind::AccessToken])),
    // It takes from the password that it is enough.
    ("user.add_factor", Takes(&[Kind::Factors])),
    ("user.create", Neither),
    ("user.delete", Takes(&[Kind::Deletion])),
    // Who was erased is erased again: see `crate::erasure`.
    ("user.erase", Neither),
    ("user.erased", Neither),
    ("user.end_access", Takes(&[Kind::UserTokens])),
    ("user.grant_app_role", GivesBack(&[Kind::AppRole])),
    ("user.grant_authority", GivesBack(&[Kind::Administrator, Kind::Reader])),
    ("user.grant_role", GivesBack(&[Kind::Role])),
    ("user.import", Neither),
    ("user.link_identity", Neither),
    ("user.move_certificates", Neither),
    ("user.passkey_changed", Neither),
    ("user.readmit", Neither),
    ("user.remove_factor", Takes(&[Kind::Factors])),
    ("user.remove_password", Takes(&[Kind::Password])),
    ("user.restore", GivesBack(&[Kind::Suspension])),
    ("user.set_end_time", Takes(&[Kind::EndTime])),
    ("user.set_manager", Neither),
    ("user.set_password", Takes(&[Kind::Password])),
    ("user.suspend", Takes(&[Kind::Suspension])),
    ("user.unlink_identity", Takes(&[Kind::Identity])),
    ("user.update", Neither),
    ("user.use_recovery_code", Takes(&[Kind::Factors])),
    ("user.withdraw_app_role", Takes(&[Kind::AppRole])),
    ("user.withdraw_authority", Takes(&[Kind::Administrator, Kind::Reader])),
    ("user.withdraw_role", Takes(&[Kind::Role])),
    ("vo.create", Neither),
    ("vo.delete", Neither),
    ("vo.import_signer", Neither),
    ("vo.request_certificate", Neither),
    ("vo.switch_signer", Neither),
    ("vo.update", Neither),
];

/// The name of every event of this crate.
#[cfg(test)]
pub(crate) fn events() -> impl Iterator<Item = &'static str> {
    EVENTS.iter().map(|(name, _)| *name)
}

/// The kinds of what an event took away, or (`true`) gave back.
pub(super) fn of_event<'a>(what: &str, changes: &'a Value) -> (impl Iterator<Item = Kind> + use<'a>, bool) {
    let effect = EVENTS.iter().find(|(known, _)| *known == what).map_or(Neither, |(_, effect)| *effect);
    let repeated = || changes.get("kind").and_then(Value::as_str).and_then(Kind::by_name);
    let (kinds, repeated, gives_back) = match effect {
        Takes(kinds) => (kinds, None, false),
        GivesBack(kinds) => (kinds, None, true),
        Repeats => (&[][..], repeated(), false),
        Neither => (&[][..], None, false),
    };
    (kinds.iter().copied().filter(|kind| kind.applies(changes)).chain(repeated), gives_back)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;

    use regex::Regex;

    use super::*;

    /// Texts that look like names of events in files that record some, and are none.
    const OTHERS: &[&str] =
        &["certificates.display", "lifecycle.status", "linked.issuer", "linked.kind", "linked.subject", "wlcg.groups"];

    /// The code of every file that records events, without tests.
    fn recording(folder: &Path, records: &Regex, out: &mut String) {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_str().unwrap().to_owned();
            if path.is_dir() {
                recording(&path, records, out);
            } else if !name.contains("test") && name != "kind.rs" {
                let text = std::fs::read_to_string(&path).unwrap();
                let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
                if records.is_match(code) {
                    out.push_str(code);
                }
            }
        }
    }

    /// A new event must be told to take power away, or not.
    #[test]
    fn the_table_has_every_event_of_the_domain_and_no_other() {
        let mut code = String::new();
        let records = Regex::new(r"\brecord\(\s*tx\b").unwrap();
        for crate_of_domain in ["src", "../enrolment/src", "../directory/src", "../authorisation/src"] {
            recording(&Path::new(env!("CARGO_MANIFEST_DIR")).join(crate_of_domain), &records, &mut code);
        }
        let literal = Regex::new(r#""([a-z_]+\.[a-z_]+|refused)""#).unwrap();
        let found: BTreeSet<&str> = literal.captures_iter(&code).map(|found| found.get(1).unwrap().as_str()).collect();
        let found: BTreeSet<&str> = found.into_iter().filter(|name| !OTHERS.contains(name)).collect();
        let known: BTreeSet<&str> = EVENTS.iter().map(|(name, _)| *name).collect();
        assert_eq!(found, known, "an event is missing in EVENTS, or is not written any more");
        assert_eq!(known.len(), EVENTS.len());
    }

    #[test]
    fn names_of_kinds_are_read_back() {
        for kind in Kind::ALL {
            assert_eq!(Kind::by_name(kind.name()), Some(*kind));
        }
    }
}

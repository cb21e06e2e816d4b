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
    /// An application role was deleted.
    AppRoleDeletion "app-role-deletion" "application roles deleted",
    /// An application role ceased to include another.
    AppRoleIncludes "app-role-includes" "application roles that include fewer roles",
    /// A person was taken out of a group that has a role.
    Member "member" "people taken out of groups that have a role",
    /// A person ceased to manage a group.
    Manager "manager" "managers of groups who ceased to be one",
    /// An invitation's link ceased to be valid.
    Invitation "invitation" "invitations revoked, used or sent again",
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
    /// An owner was removed from a client.
    ClientOwner "client-owner" "owners removed from clients",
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
    /// May narrow access, and is not repeated: comparing the two states finds it, and the restore lists it.
    Listed,
    /// Takes no access away, or only what a restore ends or takes from the last state anyway.
    Harmless,
}

use Effect::{GivesBack, Harmless, Listed, Repeats, Takes};

/// Every event of this crate. Groups, policies and settings count as data, and so do members of groups without a role: they return
/// as they were at the point, because that is what a restore is for, and are listed. Sessions end anyway.
const EVENTS: &[(&str, Effect)] = &[
    ("app_role.define", Takes(&[Kind::AppRoleIncludes])),
    ("app_role.delete", Takes(&[Kind::AppRoleDeletion])),
    ("app_role.propose", Harmless),
    ("app_role.turn_down", Listed),
    ("audit.erase", Takes(&[Kind::ErasedEvent])),
    ("audit.retain", Harmless),
    ("backup.drill", Harmless),
    ("client.add_owner", GivesBack(&[Kind::ClientOwner])),
    ("client.create", Harmless),
    ("client.delete", Takes(&[Kind::ClientDeletion])),
    ("client.disable", Takes(&[Kind::ClientSuspension])),
    ("client.enable", GivesBack(&[Kind::ClientSuspension])),
    ("client.end_tokens", Takes(&[Kind::ClientTokens])),
    ("client.expire", Listed),
    ("client.redeem", GivesBack(&[Kind::ClientOwner])),
    ("client.register", Harmless),
    ("client.remove_owner", Takes(&[Kind::ClientOwner])),
    ("client.rotate_secret", Takes(&[Kind::ClientSecret, Kind::ClientTokens])),
    ("client.set_token", Takes(&[Kind::ClientSecret])),
    ("client.update", Takes(&[Kind::ClientSecret])),
    ("cluster.restore", Harmless),
    ("cluster.scrub", Harmless),
    ("code.reuse", Takes(&[Kind::Grant])),
    ("consent.give", Listed),
    ("consent.remove", Takes(&[Kind::Approval])),
    ("device_code.approve", Harmless),
    ("device_code.delayed", Harmless),
    ("device_code.deny", Harmless),
    ("device_code.reuse", Takes(&[Kind::Grant])),
    ("ending.approve", Harmless),
    // The suspension or deletion that comes with it has an event of its own.
    ("ending.stage", Harmless),
    ("group.add_manager", GivesBack(&[Kind::Manager])),
    ("group.add_member", Listed),
    ("exchange_policy.create", Listed),
    ("exchange_policy.delete", Listed),
    ("group.create", Harmless),
    ("group.delete", Listed),
    ("group.expire_app_role", Harmless),
    ("group.expire_member", Harmless),
    ("group.expire_role", Harmless),
    ("group.grant_app_role", GivesBack(&[Kind::GroupAppRole])),
    ("group.grant_role", GivesBack(&[Kind::GroupRole])),
    ("group.move", Listed),
    ("group.remove_manager", Takes(&[Kind::Manager])),
    ("group.remove_member", Takes(&[Kind::Member])),
    ("group.start_app_role", Harmless),
    ("group.start_member", Harmless),
    ("group.update", Listed),
    ("group.withdraw_app_role", Takes(&[Kind::GroupAppRole])),
    ("group.withdraw_role", Takes(&[Kind::GroupRole])),
    ("group_request.approve", Harmless),
    ("group_request.create", Harmless),
    ("group_request.refuse", Listed),
    ("group_request.withdraw", Harmless),
    ("held_end_date.drop", Harmless),
    ("held_end_date.drop_role", Harmless),
    ("held_end_date.hold", Harmless),
    // No SCIM key counts after a restore.
    ("idm.add_key", Harmless),
    ("idm.agree", Harmless),
    ("idm.create", Harmless),
    ("idm.delete", Listed),
    ("idm.groups_missing", Harmless),
    // The source is queried again before the user gets anything new.
    ("idm.user_missing", Harmless),
    ("idm.user_found", Harmless),
    ("idm.ambiguous", Harmless),
    ("idm.remove_key", Harmless),
    ("idm.sync", Listed),
    ("idm.update", Listed),
    ("invitation.accept", Takes(&[Kind::Invitation])),
    ("invitation.allow", Takes(&[Kind::Invitation])),
    ("invitation.claim", Harmless),
    ("invitation.create", Harmless),
    ("invitation.send_again", Takes(&[Kind::Invitation])),
    ("invitation.turn_down", Listed),
    ("invitation.withdraw", Takes(&[Kind::Invitation])),
    // Which keys were withdrawn is found by comparing the states.
    ("key.activate", Harmless),
    ("key.allow_eddsa", Harmless),
    ("key.import", Harmless),
    ("key.publish", Harmless),
    ("key.retire", Harmless),
    ("key.withdraw", Harmless),
    ("letter.reset", Harmless),
    ("letter.set", Harmless),
    ("link.create", Harmless),
    // The same transaction sets a password, which ends all links of the person.
    ("link.redeem", Harmless),
    ("message.drop", Harmless),
    ("message.retry", Harmless),
    ("message.test", Harmless),
    ("organisation.delete", Listed),
    ("organisation.set", Listed),
    ("policy_set.save", Listed),
    ("realm.create", Harmless),
    ("realm.end_tokens", Takes(&[Kind::RealmTokens])),
    ("realm.restore", Harmless),
    ("realm.update", Listed),
    ("receiver.delete", Listed),
    ("receiver.set", Listed),
    ("receiver.switch_off", Harmless),
    ("receiver.switch_on", Harmless),
    ("refresh.reuse", Takes(&[Kind::Grant])),
    ("refresh.revoke", Takes(&[Kind::Grant])),
    ("refused", Harmless),
    ("registration.apply", Harmless),
    ("registration.approve", Harmless),
    ("registration.confirm", Harmless),
    ("registration.offer", Listed),
    ("registration.refuse", Listed),
    ("registration.send_again", Listed),
    ("restore.acknowledge", Harmless),
    ("restore.repeat", Repeats),
    ("restore.signing_keys", Harmless),
    ("restore.vo_signer", Harmless),
    ("review.answer", Harmless),
    ("review.approve", Harmless),
    ("review.cancel", Harmless),
    ("review.close", Harmless),
    ("review.create", Harmless),
    ("review.extend", Harmless),
    ("review.hold", Harmless),
    ("rules.ask_again", Listed),
    ("rules.create", Listed),
    ("rules.delete", Harmless),
    ("rules.sign", Harmless),
    ("rules.sign_for", Harmless),
    ("rules.touch", Listed),
    ("rules.update", Listed),
    ("scope.create", Listed),
    ("scope.delete", Listed),
    ("scope.update", Listed),
    ("scope_policy.create", Listed),
    ("scope_policy.delete", Listed),
    ("scope_policy.update", Listed),
    ("settings.note_mark", Harmless),
    ("settings.roll_back", Listed),
    ("settings.update", Listed),
    ("session.end", Harmless),
    ("session.sign_out", Harmless),
    ("session.start", Harmless),
    ("sign_in.delayed", Harmless),
    ("sign_in.incomplete", Harmless),
    ("token.revoke", Takes(&[Kind::AccessToken])),
    // It takes from the password that it is enough.
    ("user.add_factor", Takes(&[Kind::Factors])),
    ("user.create", Harmless),
    ("user.delete", Takes(&[Kind::Deletion])),
    // Who was erased is erased again: see `crate::erasure`.
    ("user.erase", Harmless),
    ("user.erased", Harmless),
    ("user.expire", Harmless),
    ("user.end_access", Takes(&[Kind::UserTokens])),
    ("user.expire_app_role", Harmless),
    ("user.expire_role", Harmless),
    ("user.grant_app_role", GivesBack(&[Kind::AppRole])),
    ("user.grant_authority", GivesBack(&[Kind::Administrator, Kind::Reader])),
    ("user.grant_role", GivesBack(&[Kind::Role])),
    ("user.import", Harmless),
    ("user.link_identity", Harmless),
    ("user.move_certificates", Listed),
    ("user.passkey_changed", Harmless),
    ("user.readmit", Harmless),
    ("user.remove_factor", Takes(&[Kind::Factors])),
    ("user.remove_password", Takes(&[Kind::Password])),
    ("user.restore", GivesBack(&[Kind::Suspension])),
    ("user.set_end_time", Takes(&[Kind::EndTime])),
    ("user.set_manager", Listed),
    ("user.set_password", Takes(&[Kind::Password])),
    ("user.start_app_role", Harmless),
    ("user.suspend", Takes(&[Kind::Suspension])),
    ("user.unlink_identity", Takes(&[Kind::Identity])),
    ("user.update", Listed),
    ("user.use_recovery_code", Takes(&[Kind::Factors])),
    ("user.withdraw_app_role", Takes(&[Kind::AppRole])),
    ("user.withdraw_authority", Takes(&[Kind::Administrator, Kind::Reader])),
    ("user.withdraw_role", Takes(&[Kind::Role])),
    ("vo.create", Harmless),
    ("vo.delete", Listed),
    ("vo.import_signer", Harmless),
    ("vo.request_certificate", Harmless),
    ("vo.switch_signer", Harmless),
    ("vo.update", Listed),
];

/// The name of every event of this crate.
#[cfg(test)]
pub(crate) fn events() -> impl Iterator<Item = &'static str> {
    EVENTS.iter().map(|(name, _)| *name)
}

/// The names of the events that can narrow access. A restore repeats or lists each of them.
pub fn restricting_events() -> impl Iterator<Item = &'static str> {
    EVENTS.iter().filter(|(_, effect)| matches!(effect, Takes(_) | Listed)).map(|(name, _)| *name)
}

/// The kinds of what an event took away, or (`true`) gave back.
pub(super) fn of_event<'a>(what: &str, changes: &'a Value) -> (impl Iterator<Item = Kind> + use<'a>, bool) {
    let effect = EVENTS.iter().find(|(known, _)| *known == what).map_or(Harmless, |(_, effect)| *effect);
    let repeated = || changes.get("kind").and_then(Value::as_str).and_then(Kind::by_name);
    let (kinds, repeated, gives_back) = match effect {
        Takes(kinds) => (kinds, None, false),
        GivesBack(kinds) => (kinds, None, true),
        Repeats => (&[][..], repeated(), false),
        Listed | Harmless => (&[][..], None, false),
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
        for crate_of_domain in
            ["src", "../enrolment/src", "../identity-sources/src", "../authorization/src", "../events/src"]
        {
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

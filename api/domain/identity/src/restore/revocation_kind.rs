//! Classifies the audit events that revoke or reinstate access.

use serde_json::Value;

use crate::clients::client::CertificateName;
use crate::mutant::Mutant;

macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident $name:literal $text:literal,)+) => {
        /// The kind of access that was revoked.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum RevocationKind {
            $($(#[$doc])* $kind,)+
        }

        impl RevocationKind {
            const ALL: &[Self] = &[$(Self::$kind),+];

            /// Returns the name used in audit events, which never changes.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)+
                }
            }

            /// Returns the description that follows the count in a summary.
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
    /// A refresh token was revoked, or a refresh token, authorization code or device code was reused.
    Grant "grant" "refresh tokens revoked",
    /// A user revoked their consent to a client.
    Consent "approval" "consents revoked",
    /// A user was suspended.
    Suspension "suspension" "users suspended",
    /// A user was deleted.
    Deletion "deletion" "users deleted, who are restored as suspended",
    /// An account was given an earlier end time.
    EndTime "end-time" "accounts given an earlier end time",
    /// A user's administrator role was revoked.
    Administrator "administrator" "administrator roles revoked",
    /// A user's reader role was revoked.
    Reader "reader" "reader roles revoked",
    /// Another administrative role was revoked from a user.
    Role "role" "user roles revoked or given an earlier end time",
    /// An administrative role was revoked from a group.
    GroupRole "group-role" "group roles revoked or given an earlier end time",
    /// An application role was revoked from a user.
    AppRole "app-role" "application roles of users revoked or given an earlier end time",
    /// An application role was revoked from a group.
    GroupAppRole "group-app-role" "application roles of groups revoked or given an earlier end time",
    /// An application role was deleted.
    AppRoleDeletion "app-role-deletion" "application roles deleted",
    /// An application role no longer includes another role.
    AppRoleIncludes "app-role-includes" "application roles that include fewer roles",
    /// A user was removed from a group that has a role.
    Member "member" "users removed from groups that have a role",
    /// A user was removed as a group manager.
    Manager "manager" "group managers removed",
    /// An invitation's link became invalid.
    Invitation "invitation" "invitations revoked, used or sent again",
    /// A password was replaced or removed.
    Password "password" "passwords replaced or removed",
    /// A second factor was added or removed, or a recovery code used.
    Factors "factors" "users whose second factors changed",
    /// A certificate, an SSH key or a linked account was removed from a user.
    Identity "identity" "users who lost a certificate, an SSH key or a linked account",
    /// A user's sessions and tokens were revoked.
    UserTokens "user-tokens" "users whose tokens were revoked",
    /// A client was disabled.
    ClientSuspension "client-suspension" "clients disabled",
    /// A client was deleted.
    ClientDeletion "client-deletion" "clients deleted, which are restored as disabled",
    /// A client's secret, keys or authentication method were replaced.
    ClientSecret "client-secret" "client secrets replaced",
    /// An owner was removed from a client.
    ClientOwner "client-owner" "owners removed from clients",
    /// A client's tokens were revoked.
    ClientTokens "client-tokens" "clients whose tokens were revoked",
    /// A workload issuer's URL or keys were replaced, or the issuer was deleted.
    WorkloadIssuer "workload-issuer" "workload issuers deleted, or given another URL or other keys",
    /// All tokens of a realm were revoked.
    RealmTokens "realm-tokens" "realms whose tokens were revoked",
    /// A signing key was revoked.
    SigningKey "signing-key" "signing keys revoked",
    /// The content of an audit event was erased.
    ErasedEvent "erased-event" "audit events erased",
}

impl RevocationKind {
    /// Returns the kind that has this name in audit events.
    pub(super) fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.name() == name)
    }

    /// Returns whether an event's changes make it a revocation of this kind.
    fn applies(self, changes: &Value) -> bool {
        let is_authority = |name: &str| changes.get("authority").is_some_and(|authority| authority == name);
        match self {
            Self::Administrator => is_authority("ROLE_ADMIN"),
            Self::Reader => is_authority("ROLE_READER"),
            Self::AppRoleIncludes => !Mutant::RestoreRevivesIncludes.is_active(),
            Self::ClientTokens => changes.get("tokens_ended") == Some(&Value::Bool(true)),
            // A new secret, or an update of the client's credentials.
            Self::ClientSecret => {
                let names = CertificateName::ALL.iter().map(|name| name.name());
                let fields = [
                    "token_endpoint_auth_method",
                    "jwk",
                    "jwks_uri",
                    "workload_issuer",
                    "workload_claims",
                    "registration_access_token",
                    "tokens_ended",
                ];
                fields.into_iter().chain(names).any(|field| changes.get(field).is_some())
            }
            _ => true,
        }
    }
}

/// The effect of an audit event on access.
#[derive(Clone, Copy, Debug)]
pub(super) enum EventEffect {
    /// Revokes access of these kinds.
    Revokes(&'static [RevocationKind]),
    /// Reinstates access that an earlier event revoked.
    Reinstates(&'static [RevocationKind]),
    /// A revocation that an earlier restore reapplied. The event specifies its kind.
    Reapplies,
    /// May restrict access, but is not reapplied: comparing the two states finds the change, and the restore lists it.
    Listed,
    /// Revokes no access, or only access that a restore invalidates or copies from the last state anyway.
    Harmless,
}

use EventEffect::{Harmless, Listed, Reapplies, Reinstates, Revokes};

/// The effect of every event of this crate. Groups, policies and settings are treated as data, and so are memberships
/// in groups without a role: they are rolled back to the restore point, which is the purpose of a restore, and are
/// listed. Sessions are terminated anyway.
const EVENTS: &[(&str, EventEffect)] = &[
    ("app_role.define", Revokes(&[RevocationKind::AppRoleIncludes])),
    ("app_role.delete", Revokes(&[RevocationKind::AppRoleDeletion])),
    ("app_role.propose", Harmless),
    ("app_role.turn_down", Listed),
    ("audit.archive", Harmless),
    ("audit.erase", Revokes(&[RevocationKind::ErasedEvent])),
    ("audit.retain", Harmless),
    ("backup.drill", Harmless),
    ("certificate_request.approve", Harmless),
    ("certificate_request.cancel", Harmless),
    ("certificate_request.create", Harmless),
    ("certificate_request.reject", Harmless),
    ("claim.delete", Listed),
    ("claim.save", Listed),
    ("client.add_owner", Reinstates(&[RevocationKind::ClientOwner])),
    ("client.create", Harmless),
    ("client.delete", Revokes(&[RevocationKind::ClientDeletion])),
    ("client.disable", Revokes(&[RevocationKind::ClientSuspension])),
    ("client.enable", Reinstates(&[RevocationKind::ClientSuspension])),
    ("client.end_tokens", Revokes(&[RevocationKind::ClientTokens])),
    ("client.expire", Listed),
    ("client.redeem", Reinstates(&[RevocationKind::ClientOwner])),
    ("client.register", Harmless),
    ("client.remove_owner", Revokes(&[RevocationKind::ClientOwner])),
    ("client.revoke_old_secret", Revokes(&[RevocationKind::ClientSecret])),
    ("client.rotate_secret", Revokes(&[RevocationKind::ClientSecret, RevocationKind::ClientTokens])),
    ("client.set_token", Revokes(&[RevocationKind::ClientSecret])),
    ("client.update", Revokes(&[RevocationKind::ClientSecret])),
    ("cluster.restore", Harmless),
    ("cluster.scrub", Harmless),
    ("code.reuse", Revokes(&[RevocationKind::Grant])),
    ("consent.give", Listed),
    ("consent.remove", Revokes(&[RevocationKind::Consent])),
    ("deletion_request.approve", Harmless),
    ("deletion_request.cancel", Harmless),
    ("deletion_request.create", Harmless),
    ("deletion_request.reject", Harmless),
    ("device_code.approve", Harmless),
    ("device_code.delayed", Harmless),
    ("device_code.deny", Harmless),
    ("device_code.reuse", Revokes(&[RevocationKind::Grant])),
    ("ending.approve", Harmless),
    // The accompanying suspension or deletion has its own event.
    ("ending.stage", Harmless),
    ("group.add_manager", Reinstates(&[RevocationKind::Manager])),
    ("group.add_member", Listed),
    ("exchange_policy.create", Listed),
    ("exchange_policy.delete", Listed),
    ("exchange_policy.update", Listed),
    ("group.create", Harmless),
    ("group.delete", Listed),
    ("group.expire_app_role", Harmless),
    ("group.expire_member", Harmless),
    ("group.expire_role", Harmless),
    ("group.grant_app_role", Reinstates(&[RevocationKind::GroupAppRole])),
    ("group.grant_role", Reinstates(&[RevocationKind::GroupRole])),
    ("group.move", Listed),
    ("group.remove_manager", Revokes(&[RevocationKind::Manager])),
    ("group.remove_member", Revokes(&[RevocationKind::Member])),
    ("group.start_app_role", Harmless),
    ("group.start_member", Harmless),
    ("group.update", Listed),
    ("group.withdraw_app_role", Revokes(&[RevocationKind::GroupAppRole])),
    ("group.withdraw_role", Revokes(&[RevocationKind::GroupRole])),
    ("group_request.approve", Harmless),
    ("group_request.create", Harmless),
    ("group_request.refuse", Listed),
    ("group_request.withdraw", Harmless),
    ("held_end_date.drop", Harmless),
    ("held_end_date.drop_role", Harmless),
    ("held_end_date.hold", Harmless),
    ("hook.delete", Listed),
    ("hook.save", Listed),
    // No SCIM key is valid after a restore.
    ("idm.add_key", Harmless),
    ("idm.agree", Harmless),
    ("idm.create", Harmless),
    ("idm.delete", Listed),
    ("idm.groups_missing", Harmless),
    // The source is queried again before the user gets a new session or token.
    ("idm.user_missing", Harmless),
    ("idm.user_found", Harmless),
    ("idm.bind_group", Harmless),
    ("idm.ambiguous", Harmless),
    ("idm.remove_key", Harmless),
    ("idm.sync", Listed),
    ("idm.update", Listed),
    ("invitation.accept", Revokes(&[RevocationKind::Invitation])),
    ("invitation.allow", Revokes(&[RevocationKind::Invitation])),
    ("invitation.claim", Harmless),
    ("invitation.create", Harmless),
    ("invitation.send_again", Revokes(&[RevocationKind::Invitation])),
    ("invitation.turn_down", Listed),
    ("invitation.withdraw", Revokes(&[RevocationKind::Invitation])),
    ("invitation_link.create", Harmless),
    ("invitation_link.request", Harmless),
    ("invitation_link.revoke", Harmless),
    ("invitation_link.use", Harmless),
    // Revoked keys are found by comparing the states.
    ("federation_key.add", Harmless),
    ("federation_key.promote", Harmless),
    ("federation_key.retire", Harmless),
    ("key.activate", Harmless),
    ("key.allow_eddsa", Harmless),
    ("key.import", Harmless),
    ("key.publish", Harmless),
    ("key.retire", Harmless),
    ("key.withdraw", Harmless),
    ("letter.reset", Harmless),
    ("letter.set", Harmless),
    ("link.create", Harmless),
    // The same transaction sets a password, which invalidates all of the user's links.
    ("link.redeem", Harmless),
    ("message.drop", Harmless),
    ("message.retry", Harmless),
    ("message.test", Harmless),
    ("organisation.delete", Listed),
    ("organisation.set", Listed),
    ("policy_set.save", Listed),
    ("realm.create", Harmless),
    ("realm.delete", Harmless),
    ("realm.end_tokens", Revokes(&[RevocationKind::RealmTokens])),
    ("realm.purge", Harmless),
    ("realm.purged", Harmless),
    ("realm.recover", Harmless),
    ("realm.restore", Harmless),
    ("realm.restore_begin", Harmless),
    ("realm.restore_cancel", Harmless),
    ("realm.move", Harmless),
    ("realm.retire_issuer", Listed),
    ("realm.set_issuer", Listed),
    ("realm.update", Listed),
    ("receiver.delete", Listed),
    ("receiver.set", Listed),
    ("receiver.switch_off", Harmless),
    ("receiver.switch_on", Harmless),
    ("receiver.test", Harmless),
    ("refresh.reuse", Revokes(&[RevocationKind::Grant])),
    ("refresh.revoke", Revokes(&[RevocationKind::Grant])),
    ("refused", Harmless),
    ("registration.apply", Harmless),
    ("registration.approve", Harmless),
    ("registration.confirm", Harmless),
    ("registration.offer", Listed),
    ("registration.refuse", Listed),
    ("registration.send_again", Listed),
    ("restore.acknowledge", Harmless),
    ("restore.repeat", Reapplies),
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
    ("sign_in_rules.save", Listed),
    ("token.revoke", Revokes(&[RevocationKind::AccessToken])),
    // Adding a factor restricts access: the password is no longer sufficient.
    ("user.add_factor", Revokes(&[RevocationKind::Factors])),
    ("user.add_trusted_device", Harmless),
    ("user.create", Harmless),
    ("user.delete", Revokes(&[RevocationKind::Deletion])),
    ("user.delete_proxy", Harmless),
    // Erased users are erased again: see `crate::lifecycle::erasure`.
    ("user.erase", Harmless),
    ("user.erased", Harmless),
    ("user.expire", Harmless),
    ("user.end_access", Revokes(&[RevocationKind::UserTokens])),
    ("user.expire_app_role", Harmless),
    ("user.expire_login", Harmless),
    ("user.expire_role", Harmless),
    ("user.generate_proxy", Harmless),
    ("user.grant_app_role", Reinstates(&[RevocationKind::AppRole])),
    ("user.grant_authority", Reinstates(&[RevocationKind::Administrator, RevocationKind::Reader])),
    ("user.grant_role", Reinstates(&[RevocationKind::Role])),
    ("user.import", Harmless),
    ("user.link_identity", Harmless),
    ("user.move_certificates", Listed),
    ("user.passkey_changed", Harmless),
    ("user.readmit", Harmless),
    ("user.remove_factor", Revokes(&[RevocationKind::Factors])),
    ("user.remove_password", Revokes(&[RevocationKind::Password])),
    // No trusted device survives a restore.
    ("user.remove_trusted_device", Harmless),
    ("user.restore", Reinstates(&[RevocationKind::Suspension])),
    ("user.set_end_time", Revokes(&[RevocationKind::EndTime])),
    ("user.set_manager", Listed),
    ("user.set_password", Revokes(&[RevocationKind::Password])),
    ("user.start_app_role", Harmless),
    ("user.store_proxy", Harmless),
    ("user.suspend", Revokes(&[RevocationKind::Suspension])),
    ("user.unlink_identity", Revokes(&[RevocationKind::Identity])),
    ("user.update", Listed),
    ("user.use_recovery_code", Revokes(&[RevocationKind::Factors])),
    ("user.view_start", Harmless),
    ("user.view_stop", Harmless),
    ("user.withdraw_app_role", Revokes(&[RevocationKind::AppRole])),
    ("user.withdraw_authority", Revokes(&[RevocationKind::Administrator, RevocationKind::Reader])),
    ("user.withdraw_role", Revokes(&[RevocationKind::Role])),
    ("vo.create", Harmless),
    ("vo.delete", Listed),
    ("vo.import_signer", Harmless),
    ("vo.request_certificate", Harmless),
    ("vo.switch_signer", Harmless),
    ("vo.update", Listed),
    ("workload_issuer.delete", Revokes(&[RevocationKind::WorkloadIssuer])),
    ("workload_issuer.save", Revokes(&[RevocationKind::WorkloadIssuer])),
];

/// Returns the name of every audit event that the domain crates write.
pub fn event_names() -> impl Iterator<Item = &'static str> {
    EVENTS.iter().map(|(name, _)| *name)
}

/// Returns the names of the events that can restrict access. A restore reapplies or lists each of them.
pub fn restricting_events() -> impl Iterator<Item = &'static str> {
    EVENTS.iter().filter(|(_, effect)| matches!(effect, Revokes(_) | Listed)).map(|(name, _)| *name)
}

/// Returns the kinds of access that an event affects, and `true` if it reinstates rather than revokes them.
pub(super) fn classify_event<'a>(
    event_name: &str,
    changes: &'a Value,
) -> (impl Iterator<Item = RevocationKind> + use<'a>, bool) {
    let effect =
        EVENTS.iter().find(|(known_name, _)| *known_name == event_name).map_or(Harmless, |(_, effect)| *effect);
    let reapplied_kind = || changes.get("kind").and_then(Value::as_str).and_then(RevocationKind::from_name);
    let (kinds, reapplied, reinstates) = match effect {
        Revokes(kinds) => (kinds, None, false),
        Reinstates(kinds) => (kinds, None, true),
        Reapplies => (&[][..], reapplied_kind(), false),
        Listed | Harmless => (&[][..], None, false),
    };
    (kinds.iter().copied().filter(|kind| kind.applies(changes)).chain(reapplied), reinstates)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;

    use regex::Regex;

    use super::*;

    /// String literals in files that record events which look like event names, but are not.
    const NON_EVENT_LITERALS: &[&str] =
        &["certificates.display", "lifecycle.status", "linked.issuer", "linked.kind", "linked.subject", "wlcg.groups"];

    /// Appends to `out` the source of every file that records events, without its tests.
    fn collect_recording_sources(dir: &Path, records: &Regex, out: &mut String) {
        for entry in std::fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_str().unwrap().to_owned();
            if path.is_dir() {
                collect_recording_sources(&path, records, out);
            } else if !name.contains("test") && name != "revocation_kind.rs" {
                let text = std::fs::read_to_string(&path).unwrap();
                let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
                if records.is_match(code) {
                    out.push_str(code);
                }
            }
        }
    }

    /// Every new event must be classified as revoking access or not.
    #[test]
    fn table_lists_exactly_the_domain_events() {
        let mut code = String::new();
        // `retire` and `write_version` record the event whose name the caller passes.
        let records = Regex::new(r"\b(record|record_event|retire|write_version)\(\s*tx\b").unwrap();
        for domain_crate in
            ["src", "../enrolment/src", "../identity-sources/src", "../authorization/src", "../events/src"]
        {
            collect_recording_sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join(domain_crate), &records, &mut code);
        }
        let literal = Regex::new(r#""([a-z_]+\.[a-z_]+|refused)""#).unwrap();
        let in_code: BTreeSet<&str> = literal.captures_iter(&code).map(|hit| hit.get(1).unwrap().as_str()).collect();
        let in_code: BTreeSet<&str> = in_code.into_iter().filter(|name| !NON_EVENT_LITERALS.contains(name)).collect();
        let declared: BTreeSet<&str> = EVENTS.iter().map(|(name, _)| *name).collect();
        assert_eq!(in_code, declared, "an event is missing from EVENTS, or is no longer written");
        assert_eq!(declared.len(), EVENTS.len());
    }

    #[test]
    fn kind_names_round_trip() {
        for kind in RevocationKind::ALL {
            assert_eq!(RevocationKind::from_name(kind.name()), Some(*kind));
        }
    }
}

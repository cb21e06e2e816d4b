//! The log type of each audit event: INDIGO IAM's name where it has such an event, otherwise one in the same style.

/// The description of how an event is written as a log line.
#[derive(Clone, Copy, Debug)]
pub(super) struct EventType {
    /// Woad's name for the event, optionally followed by a space and the `kind` in its details to which this row
    /// applies.
    pub(super) event: &'static str,
    /// The value of `@type`.
    pub(super) name: &'static str,
    /// The value of `category`. INDIGO IAM has no `AUDIT`, `CLUSTER`, `REALM` or `VO`.
    pub(super) category: &'static str,
    /// The fields that are specific to this event.
    pub(super) fields: EventFields,
    /// The template for `message`. `{account}`, `{group}`, `{object}` and `{event}` are replaced by their names.
    pub(super) message: &'static str,
}

/// The event-specific fields, named and ordered as in INDIGO IAM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EventFields {
    /// No fields.
    None,
    /// `account`: the event's object, if that is a user.
    Account,
    /// `account`: the token's user, if it had one.
    TokenUser,
    /// `account`, `previousAccount`.
    Replaced,
    /// `account`, `previousEndTime`.
    EndTime,
    /// `account`, `authority`.
    Authority,
    /// `account`, and `updaterType` with this value.
    Updater(&'static str),
    /// `account`, `updaterType` with this value, and `group`. The event's object is the group, and its details name the
    /// user.
    Membership(&'static str),
    /// `group`.
    Group,
    /// `group`, `account`.
    Manager,
    /// `client`.
    Client,
    /// `account`, `client`.
    Owner,
    /// `policy`.
    Policy,
    /// `sourceEvent`, and Woad's own `account`.
    SignIn,
}

impl EventFields {
    /// Returns the field names, in order.
    #[cfg(test)]
    pub(super) const fn names(self) -> &'static [&'static str] {
        match self {
            Self::None => &[],
            Self::Account | Self::TokenUser => &["account"],
            Self::Replaced => &["account", "previousAccount"],
            Self::EndTime => &["account", "previousEndTime"],
            Self::Authority => &["account", "authority"],
            Self::Updater(_) => &["account", "updaterType"],
            Self::Membership(_) => &["account", "updaterType", "group"],
            Self::Group => &["group"],
            Self::Manager => &["group", "account"],
            Self::Client => &["client"],
            Self::Owner => &["account", "client"],
            Self::Policy => &["policy"],
            Self::SignIn => &["sourceEvent", "account"],
        }
    }
}

/// The type of an event that has no row. A test checks that no such event exists.
const FALLBACK: EventType =
    EventType { event: "", name: "AuditEvent", category: "NONE", fields: EventFields::None, message: "{event}" };

/// Returns the type of the event with this name and with this `kind` in its details.
pub(super) fn find(event: &str, kind: Option<&str>) -> &'static EventType {
    let is_match = |row: &&EventType| match row.event.split_once(' ') {
        Some((name, row_kind)) => name == event && Some(row_kind) == kind,
        None => row.event == event,
    };
    TYPES.iter().find(is_match).unwrap_or(&FALLBACK)
}

/// Whether an event has this name or, if `name` ends with a dot, this prefix.
pub(in crate::events::audit) fn is_known(name: &str) -> bool {
    let event_names = || TYPES.iter().filter_map(|row| row.event.split(' ').next());
    if name.ends_with('.') {
        event_names().any(|event| event.starts_with(name))
    } else {
        event_names().any(|event| event == name)
    }
}

/// Lists the names of the events that concern a realm and not the cluster, in alphabetical order.
#[must_use]
pub fn list_realm_event_names() -> std::collections::BTreeSet<&'static str> {
    TYPES.iter().filter(|row| row.category != "CLUSTER").filter_map(|row| row.event.split(' ').next()).collect()
}

macro_rules! types {
    ($($event:literal $name:literal $category:ident $fields:ident$(($updater:literal))? $message:literal,)+) => {
        /// All event types.
        pub(super) const TYPES: &[EventType] = &[$(EventType {
            event: $event,
            name: $name,
            category: stringify!($category),
            fields: EventFields::$fields$(($updater))?,
            message: $message,
        }),+];
    };
}

types! {
    "user.create" "AccountCreatedEvent" ACCOUNT Account "Account created for user {account}",
    "user.delete" "AccountRemovedEvent" ACCOUNT Account "Removed account for user {account}",
    "user.erase" "AccountErasedEvent" ACCOUNT Account "User data erased; the user is now identified as {account}",
    "user.erased" "AccountErasureEndedEvent" ACCOUNT Account "Erasure of user {account} completed",
    "user.expire" "AccountExpiredEvent" ACCOUNT Account "Account of user {account} reached its end time",
    "user.expire_login" "UpstreamLoginExpiredEvent" ACCOUNT Account "User {account} must sign in at their identity source again",
    "user.readmit" "AccountReadmittedEvent" ACCOUNT Account "Erased user {account} may register again",
    "user.update" "AccountReplacedEvent" ACCOUNT Replaced "Account of user {account} updated",
    "user.suspend" "AccountDisabledEvent" ACCOUNT Account "Account {account} disabled",
    "user.restore" "AccountRestoredEvent" ACCOUNT Account "Account {account} restored",
    "user.set_end_time" "AccountEndTimeUpdatedEvent" ACCOUNT EndTime "Account end time of user {account} updated",
    "user.grant_authority" "AuthorityAddedEvent" ACCOUNT Authority "Authority added to user {account}",
    "user.withdraw_authority" "AuthorityRemovedEvent" ACCOUNT Authority "Authority removed from user {account}",
    "user.grant_role" "RoleAddedEvent" ACCOUNT Account "Role added to user {account}",
    "user.withdraw_role" "RoleRemovedEvent" ACCOUNT Account "Role removed from user {account}",
    "user.expire_role" "RoleExpiredEvent" ACCOUNT Account "Role of user {account} expired",
    "user.set_password" "PasswordUpdatedEvent" ACCOUNT Account "Password of user {account} updated",
    "user.remove_password" "PasswordRemovedEvent" ACCOUNT Account "Password of user {account} removed",
    "user.add_factor app" "AuthenticatorAppEnabledEvent" ACCOUNT Account "Authenticator app of user {account} enabled",
    "user.add_factor passkey" "PasskeyAddedEvent" ACCOUNT Account "Passkey added to user {account}",
    "user.add_factor recovery_codes" "RecoveryCodesResetEvent" ACCOUNT Account "Recovery codes of user {account} replaced",
    "user.remove_factor app" "AuthenticatorAppDisabledEvent" ACCOUNT Account "Authenticator app of user {account} disabled",
    "user.remove_factor passkey" "PasskeyRemovedEvent" ACCOUNT Account "Passkey removed from user {account}",
    "user.remove_factor all" "SecondFactorsResetEvent" ACCOUNT Account "All second factors of user {account} removed",
    "user.use_recovery_code" "RecoveryCodeVerifiedEvent" ACCOUNT Account "User {account} used a recovery code",
    "user.add_trusted_device" "TrustedDeviceAddedEvent" ACCOUNT Account "Trusted device added to user {account}",
    "user.remove_trusted_device" "TrustedDeviceRemovedEvent" ACCOUNT Account "Trusted device removed from user {account}",
    "user.passkey_changed counter" "PasskeyCounterFellBackEvent" ACCOUNT Account
        "Signature counter of a passkey of user {account} decreased",
    "user.passkey_changed backup" "PasskeyBackupChangedEvent" ACCOUNT Account
        "Backup eligibility of a passkey of user {account} changed",
    "user.link_identity certificate" "X509CertificateAddedEvent" ACCOUNT Updater("ACCOUNT_ADD_X509_CERTIFICATE")
        "Certificate added to user {account}",
    "user.link_identity ssh_key" "SshKeyAddedEvent" ACCOUNT Updater("ACCOUNT_ADD_SSH_KEY") "SSH key added to user {account}",
    "user.link_identity oidc" "OidcAccountAddedEvent" ACCOUNT Updater("ACCOUNT_ADD_OIDC_ID")
        "OpenID Connect account added to user {account}",
    "user.link_identity saml" "SamlAccountAddedEvent" ACCOUNT Updater("ACCOUNT_ADD_SAML_ID")
        "SAML account added to user {account}",
    "user.unlink_identity certificate" "X509CertificateRemovedEvent" ACCOUNT Updater("ACCOUNT_REMOVE_X509_CERTIFICATE")
        "Certificate removed from user {account}",
    "user.unlink_identity ssh_key" "SshKeyRemovedEvent" ACCOUNT Updater("ACCOUNT_REMOVE_SSH_KEY")
        "SSH key removed from user {account}",
    "user.unlink_identity oidc" "OidcAccountRemovedEvent" ACCOUNT Updater("ACCOUNT_REMOVE_OIDC_ID")
        "OpenID Connect account removed from user {account}",
    "user.unlink_identity saml" "SamlAccountRemovedEvent" ACCOUNT Updater("ACCOUNT_REMOVE_SAML_ID")
        "SAML account removed from user {account}",
    "user.move_certificates" "X509CertificateUpdatedEvent" ACCOUNT Account "Issuer of the certificates of user {account} changed",
    "user.end_access" "AccountAccessEndedEvent" ACCOUNT Account "All sessions and tokens of user {account} revoked",
    "link.create" "OneTimeLinkCreatedEvent" ACCOUNT Account "One-time link created for user {account}",
    "link.redeem" "PasswordResetEvent" ACCOUNT Account "User {account} reset its password",
    "held_end_date.hold" "EndDateHeldEvent" ACCOUNT Account "Expiry date of user {account} held after a restore",
    "held_end_date.drop" "EndDateDroppedEvent" ACCOUNT Account "Held expiry date of user {account} dropped",
    "held_end_date.drop_role" "RoleEndDateDroppedEvent" REALM None "Held expiry date of a role of {object} dropped",
    "ending.stage account" "AccountEndStageEvent" ACCOUNT Account "Account {account} entered a new expiry stage",
    "ending.stage client" "ClientEndStageEvent" CLIENT Client "Client entered a new expiry stage",
    "ending.approve" "EndsApprovedEvent" REALM None "Pending suspensions and removals approved",

    "registration.apply" "RegistrationRequestEvent" REGISTRATION None "New registration request {object}",
    "registration.confirm" "RegistrationConfirmEvent" REGISTRATION None "Email address of registration request {object} confirmed",
    "registration.approve" "RegistrationApproveEvent" REGISTRATION None "Registration request {object} approved",
    "registration.refuse" "RegistrationRejectEvent" REGISTRATION None "Registration request {object} rejected",
    "registration.offer" "RegistrationOfferedEvent" REGISTRATION None
        "Applicant of registration request {object} asked to confirm an existing account",
    "registration.send_again" "RegistrationMailRepeatedEvent" REGISTRATION None
        "Email for registration request {object} resent",

    "invitation.create" "InvitationCreatedEvent" REGISTRATION None "Invitation {object} sent",
    "invitation.send_again" "InvitationMailRepeatedEvent" REGISTRATION None "Invitation {object} resent",
    "invitation.withdraw" "InvitationWithdrawnEvent" REGISTRATION None "Invitation {object} revoked",
    "invitation.accept" "InvitationAcceptedEvent" REGISTRATION None "Invitation {object} accepted by a member",
    "invitation.claim" "InvitationClaimedEvent" REGISTRATION None
        "Invitation {object} claimed by a member with a different email address",
    "invitation.allow" "InvitationAllowedEvent" REGISTRATION None "Claim to invitation {object} approved",
    "invitation.turn_down" "InvitationTurnedDownEvent" REGISTRATION None "Claim to invitation {object} rejected",
    "invitation_link.create" "InvitationLinkCreatedEvent" REGISTRATION None "Invitation link {object} created",
    "invitation_link.request" "InvitationLinkRequestedEvent" REGISTRATION None
        "Invitation requested through link {object}",
    "invitation_link.revoke" "InvitationLinkRevokedEvent" REGISTRATION None "Invitation link {object} revoked",
    "invitation_link.use" "InvitationLinkUsedEvent" REGISTRATION None "Invitation link {object} used",

    "group_request.create" "GroupRequestCreatedEvent" MEMBERSHIP Manager "User {account} asked to join group {group}",
    "group_request.approve" "GroupRequestApprovedEvent" MEMBERSHIP Manager "The request of user {account} to join group {group} was approved",
    "group_request.refuse" "GroupRequestRejectedEvent" MEMBERSHIP Manager "The request of user {account} to join group {group} was rejected",
    "group_request.withdraw" "GroupRequestDeletedEvent" MEMBERSHIP Manager "The request of user {account} to join group {group} was removed",
    "deletion_request.create" "AccountDeletionRequestedEvent" ACCOUNT Account "User {account} requested the deletion of their account",
    "deletion_request.cancel" "AccountDeletionCancelledEvent" ACCOUNT Account "User {account} cancelled their deletion request",
    "deletion_request.approve" "AccountDeletionApprovedEvent" ACCOUNT Account "The deletion request of user {account} was approved",
    "deletion_request.reject" "AccountDeletionRejectedEvent" ACCOUNT Account "The deletion request of user {account} was rejected",
    "user.view_start" "UserViewStartedEvent" ACCOUNT Account "An administrator started to view the pages of user {account}",
    "user.view_stop" "UserViewStoppedEvent" ACCOUNT Account "An administrator's view of the pages of user {account} ended",
    "user.store_proxy" "ProxyCertificateStoredEvent" ACCOUNT Account "A proxy certificate of user {account} was stored",
    "user.delete_proxy" "ProxyCertificateDeletedEvent" ACCOUNT Account "The stored proxy certificates of user {account} were deleted",
    "user.generate_proxy" "ProxyCertificateGeneratedEvent" ACCOUNT Account "A proxy certificate of user {account} was issued to a client",
    "certificate_request.create" "CertLinkRequestCreatedEvent" ACCOUNT Account "User {account} requested to link a certificate",
    "certificate_request.cancel" "CertLinkRequestDeletedEvent" ACCOUNT Account "A certificate link request of user {account} was removed",
    "certificate_request.approve" "CertLinkRequestApprovedEvent" ACCOUNT Account "A certificate link request of user {account} was approved",
    "certificate_request.reject" "CertLinkRequestRejectedEvent" ACCOUNT Account "A certificate link request of user {account} was rejected",

    "group.add_member" "GroupMembershipAddedEvent" ACCOUNT Membership("ACCOUNT_ADD_GROUP_MEMBERSHIP")
        "User {account} was added to group {group}",
    "group.remove_member" "GroupMembershipRemovedEvent" ACCOUNT Membership("ACCOUNT_REMOVE_GROUP_MEMBERSHIP")
        "User {account} was removed from group {group}",
    "group.create" "GroupCreatedEvent" GROUP Group "Group created with name {group}",
    "group.delete" "GroupRemovedEvent" GROUP Group "Group {group} removed",
    "group.update" "GroupReplacedEvent" GROUP Group "Group {group} updated",
    "group.move" "GroupMovedEvent" GROUP Group "Group moved to {group}",
    "group.add_manager" "GroupManagerAddedEvent" GROUP Manager "User {account} manages group {group}",
    "group.remove_manager" "GroupManagerRemovedEvent" GROUP Manager "User {account} no longer manages group {group}",
    "group.expire_member" "GroupMembershipExpiredEvent" GROUP Manager "Membership of user {account} in group {group} expired",
    "group.start_member" "GroupMembershipStartedEvent" GROUP Manager "Membership of user {account} in group {group} started",
    "group.grant_role" "GroupRoleAddedEvent" GROUP Group "Role added to group {group}",
    "group.withdraw_role" "GroupRoleRemovedEvent" GROUP Group "Role removed from group {group}",
    "group.expire_role" "GroupRoleExpiredEvent" GROUP Group "Role of group {group} expired",

    "client.create" "ClientCreatedEvent" CLIENT Client "Client created",
    "client.register" "ClientRegistered" CLIENT Client "Client registered",
    "client.update" "ClientUpdatedEvent" CLIENT Client "Client updated",
    "client.enable" "ClientStatusChangedEvent" CLIENT Client "Client enabled",
    "client.disable" "ClientStatusChangedEvent" CLIENT Client "Client disabled",
    "client.rotate_secret" "ClientSecretUpdatedEvent" CLIENT Client "Client secret updated",
    "client.revoke_old_secret" "ClientOldSecretRevokedEvent" CLIENT Client "Old client secret revoked",
    "claim.save" "CustomClaimSavedEvent" CLIENT None "Custom claim saved",
    "claim.delete" "CustomClaimDeletedEvent" CLIENT None "Custom claim deleted",
    "workload_issuer.save" "WorkloadIssuerSavedEvent" CLIENT None "Workload issuer {object} saved",
    "workload_issuer.delete" "WorkloadIssuerDeletedEvent" CLIENT None "Workload issuer {object} deleted",
    "sign_in_rules.save" "SignInRulesSavedEvent" AUTHENTICATION None "Sign-in rules of {object} saved",
    "hook.save" "HookSavedEvent" AUTHENTICATION None "Hook {object} saved",
    "hook.delete" "HookDeletedEvent" AUTHENTICATION None "Hook {object} deleted",
    "client.set_token" "ClientRegistrationAccessTokenRotatedEvent" CLIENT Client "Client registration access token rotated",
    "client.end_tokens" "ClientTokensEndedEvent" CLIENT Client "Client tokens revoked",
    "client.delete" "ClientRemovedEvent" CLIENT Client "Client removed",
    "client.expire" "UnusedClientsRemovedEvent" CLIENT None "Unused registered clients removed",
    "client.redeem" "AccountClientOwnerAssigned" ACCOUNT Owner "Owner assigned to client",
    "client.add_owner" "AccountClientOwnerAssigned" ACCOUNT Owner "Owner assigned to client",
    "client.remove_owner" "AccountClientOwnerRemoved" ACCOUNT Owner "Owner removed from client",

    "session.start" "IamAuthenticationSuccessEvent" AUTHENTICATION SignIn "{account} authenticated successfully",
    "session.sign_out" "SignedOutEvent" AUTHENTICATION Account "{account} signed out",
    "session.end" "SessionEndedEvent" AUTHENTICATION Account "Session of {account} terminated",
    "sign_in.delayed" "AuthenticationDelayedEvent" AUTHENTICATION Account
        "Too many sign-in attempts: further attempts are delayed",
    "sign_in.incomplete" "AuthenticationIncompleteEvent" AUTHENTICATION Account
        "{account} authenticated, but must complete a required action to sign in",
    "refused" "RefusalsCountedEvent" AUTHENTICATION None "Requests rejected by this node since the last count",

    "consent.give" "ApprovalGivenEvent" AUTHORIZATION Account "User {account} gave consent to a client",
    "consent.remove" "ApprovalRemovedEvent" AUTHORIZATION Account "Consent of user {account} to a client revoked",
    "device_code.approve" "DeviceCodeApprovedEvent" AUTHORIZATION Account "User {account} approved a device",
    "device_code.deny" "DeviceCodeDeniedEvent" AUTHORIZATION Account "User {account} denied a device",
    "device_code.delayed" "DeviceCodeDelayedEvent" AUTHORIZATION Account
        "Too many invalid device codes from user {account}: further attempts are delayed",

    "code.reuse" "AuthorizationCodeReusedEvent" TOKEN TokenUser "Authorization code reused: its tokens were revoked",
    "device_code.reuse" "DeviceCodeReusedEvent" TOKEN TokenUser "Device code reused: its tokens were revoked",
    "refresh.reuse" "RefreshTokenReusedEvent" TOKEN TokenUser "Refresh token reused: its token family was revoked",
    "refresh.revoke" "RevocationEvent" TOKEN TokenUser "Token revocation request",
    "token.revoke" "RevocationEvent" TOKEN TokenUser "Token revocation request",

    "scope.create" "ScopeCreatedEvent" SCOPE None "Scope created",
    "scope.update" "ScopeUpdatedEvent" SCOPE None "Scope updated",
    "scope.delete" "ScopeRemovedEvent" SCOPE None "Scope removed",
    "scope_policy.create" "ScopePolicyCreatedEvent" SCOPE_POLICY Policy "Scope policy created",
    "scope_policy.update" "ScopePolicyUpdatedEvent" SCOPE_POLICY Policy "Scope policy updated",
    "scope_policy.delete" "ScopePolicyDeletedEvent" SCOPE_POLICY Policy "Scope policy deleted",
    "exchange_policy.create" "ExchangePolicyCreatedEvent" SCOPE_POLICY None "Exchange policy created",
    "exchange_policy.update" "ExchangePolicyUpdatedEvent" SCOPE_POLICY None "Exchange policy updated",
    "exchange_policy.delete" "ExchangePolicyDeletedEvent" SCOPE_POLICY None "Exchange policy deleted",

    "rules.create" "AupCreatedEvent" AUP None "AUP created",
    "rules.update" "AupUpdatedEvent" AUP None "AUP updated",
    "rules.touch" "AupUpdatedEvent" AUP None "AUP updated: all users must sign it again",
    "rules.delete" "AupDeletedEvent" AUP None "AUP deleted",
    "rules.sign" "AupSignedEvent" AUP Account "User {account} signed the AUP",
    "rules.sign_for" "AupSignedOnBehalfEvent" AUP Account "AUP signed on behalf of user {account}",
    "rules.ask_again" "AupSignatureDeletedEvent" AUP Account "User {account} has to sign the AUP again",

    "idm.create" "IdentityManagerCreatedEvent" REALM None "Identity source {object} created",
    "idm.update" "IdentityManagerUpdatedEvent" REALM None "Identity source {object} updated",
    "idm.delete" "IdentityManagerDeletedEvent" REALM None "Identity source {object} deleted",
    "idm.add_key" "ScimKeyAddedEvent" REALM None "SCIM key created for identity source {object}",
    "idm.remove_key" "ScimKeyRemovedEvent" REALM None "SCIM key of identity source {object} removed",
    "idm.agree" "SuspensionsAgreedEvent" REALM None "Bulk suspension approved for identity source {object}",
    "idm.sync" "IdentityManagerReadEvent" REALM None "Identity source {object} synchronised",
    "idm.groups_missing" "GroupsMissingEvent" REALM None "Identity source {object} returned no groups at sign-in",
    "idm.user_missing" "SourceUserMissingEvent" REALM None "Identity source {object} no longer lists a user",
    "idm.user_found" "SourceUserFoundEvent" REALM None "Identity source {object} lists a user again",
    "idm.bind_group" "SourceGroupBoundEvent" REALM None "Identity source {object} bound a group to a directory group",
    "idm.ambiguous" "AmbiguousIdentifiersEvent" REALM None
        "Identity source {object} sent identifiers of different users; sign-in denied",
    "user.import" "AccountImportEvent" ACCOUNT Account
        "Credential or consent of user {account} imported from another server",
    "user.set_manager" "AccountMovedEvent" ACCOUNT Account "User {account} moved to another identity source",

    "user.grant_app_role" "ApplicationRoleAddedEvent" ACCOUNT Account "Application role added to user {account}",
    "user.withdraw_app_role" "ApplicationRoleRemovedEvent" ACCOUNT Account
        "Application role removed from user {account}",
    "user.start_app_role" "ApplicationRoleStartedEvent" ACCOUNT Account "Application role of user {account} started",
    "user.expire_app_role" "ApplicationRoleExpiredEvent" ACCOUNT Account "Application role of user {account} expired",
    "group.grant_app_role" "GroupApplicationRoleAddedEvent" GROUP Group "Application role added to group {group}",
    "group.withdraw_app_role" "GroupApplicationRoleRemovedEvent" GROUP Group
        "Application role removed from group {group}",
    "group.start_app_role" "GroupApplicationRoleStartedEvent" GROUP Group "Application role of group {group} started",
    "group.expire_app_role" "GroupApplicationRoleExpiredEvent" GROUP Group "Application role of group {group} expired",
    "app_role.define" "ApplicationRoleDefinedEvent" REALM None "Role {object} defined",
    "app_role.delete" "ApplicationRoleDeletedEvent" REALM None "Role {object} deleted",
    "app_role.propose" "ApplicationRoleProposedEvent" ACCOUNT Account "Application role proposed for user {account}",
    "app_role.turn_down" "ApplicationRoleTurnedDownEvent" ACCOUNT Account "Role proposal for user {account} rejected",
    "policy_set.save" "PolicySetSavedEvent" REALM None "Policies of application {object} saved",
    "receiver.set" "ReceiverSetEvent" REALM None "Event subscription {object} saved",
    "receiver.delete" "ReceiverDeletedEvent" REALM None "Event subscription {object} deleted",
    "receiver.switch_off" "ReceiverSwitchedOffEvent" REALM None "Event subscription {object} disabled",
    "receiver.switch_on" "ReceiverSwitchedOnEvent" REALM None "Event subscription {object} enabled",
    "receiver.test" "ReceiverTestedEvent" REALM None "Test event requested for event subscription {object}",
    "review.create" "ReviewCreatedEvent" REALM None "Access review {object} started",
    "review.answer" "ReviewAnsweredEvent" REALM None "Decision recorded in access review {object}",
    "review.close" "ReviewClosedEvent" REALM None "Access review {object} closed",
    "review.extend" "ReviewExtendedEvent" REALM None "Access review {object} extended",
    "review.cancel" "ReviewCancelledEvent" REALM None "Access review {object} cancelled",
    "review.hold" "ReviewHeldEvent" REALM None "Revocations of access review {object} held for approval",
    "review.approve" "ReviewApprovedEvent" REALM None "Revocations of access review {object} approved",
    "organisation.set" "OrganisationSetEvent" GROUP Group "Group {group} configured as an organisation",
    "organisation.delete" "OrganisationDeletedEvent" GROUP Group "Group {group} is no longer an organisation",

    "realm.create" "RealmCreatedEvent" REALM None "Realm created",
    "realm.update" "RealmUpdatedEvent" REALM None "Realm updated",
    "realm.restore" "RealmRestoredEvent" REALM None "Realm restored from a backup",
    "realm.set_issuer" "RealmIssuerChangedEvent" REALM None "Issuer of the realm changed",
    "realm.retire_issuer" "RealmIssuerRetiredEvent" REALM None "Previous issuer of the realm retired",
    "realm.restore_begin" "RealmRestoreBegunEvent" CLUSTER None "Restore of realm {object} begun",
    "realm.restore_cancel" "RealmRestoreCancelledEvent" CLUSTER None "Restore of realm {object} cancelled",
    "realm.move" "RealmMovedEvent" REALM None "Realm {object} moved into this cluster",
    "realm.delete" "RealmDeletedEvent" REALM None "Realm {object} deleted",
    "realm.recover" "RealmRecoveredEvent" REALM None "Realm {object} recovered",
    "realm.purge" "RealmPurgeStartedEvent" CLUSTER None "Purge of realm {object} started",
    "realm.purged" "RealmPurgedEvent" CLUSTER None "Realm {object} purged",
    "letter.set" "MailTextSetEvent" REALM None "Email template {object} replaced",
    "letter.reset" "MailTextResetEvent" REALM None "Email template {object} reset to the default",
    "realm.end_tokens" "RealmTokensEndedEvent" REALM None "All tokens of the realm revoked",
    "key.publish" "SigningKeyPublishedEvent" REALM None "Signing key {object} published",
    "key.activate" "SigningKeyActivatedEvent" REALM None "Signing key {object} activated",
    "key.import" "SigningKeyImportedEvent" REALM None "Signing key {object} imported",
    "key.allow_eddsa" "EddsaAllowedEvent" REALM None "EdDSA allowed for signing ID tokens",
    "key.retire" "SigningKeyRetiredEvent" REALM None "Signing key {object} retired",
    "key.withdraw" "SigningKeyWithdrawnEvent" REALM None "Signing key {object} revoked",
    "federation_key.add" "FederationKeyAddedEvent" REALM None "Key of federation entity {object} added",
    "federation_key.promote" "FederationKeyPromotedEvent" REALM None "Key of federation entity {object} promoted",
    "federation_key.retire" "FederationKeyRetiredEvent" REALM None "Key of federation entity {object} retired",
    "vo.create" "VoCreatedEvent" VO None "VO {object} created",
    "vo.update" "VoUpdatedEvent" VO None "VO {object} updated",
    "vo.delete" "VoDeletedEvent" VO None "VO {object} deleted",
    "vo.request_certificate" "VoCertificateRequestedEvent" VO None "Certificate request created for VO {object}",
    "vo.import_signer" "VoSignerImportedEvent" VO None "Certificate imported for VO {object}",
    "vo.switch_signer" "VoSignerSwitchedEvent" VO None "Signing certificate of VO {object} switched",

    "audit.retain" "AuditRetentionUpdatedEvent" AUDIT None "Retention of audit events set",
    "audit.archive" "AuditArchivingUpdatedEvent" AUDIT None "Archiving of audit events set",
    "audit.erase" "AuditEventErasedEvent" AUDIT None "Audit event {object} erased",
    "settings.update" "SettingsUpdatedEvent" CLUSTER None "Settings updated: version {object}",
    "settings.roll_back" "SettingsRolledBackEvent" CLUSTER None "Settings rolled back: version {object}",
    "settings.note_mark" "SettingsMarkNotedEvent" CLUSTER None "Backup directory marked",
    "message.test" "TestMessageCreatedEvent" CLUSTER None "Test message {object} created",
    "message.retry" "MessageRetriedEvent" CLUSTER None "Message {object} queued for retry",
    "message.drop" "MessageDroppedEvent" CLUSTER None "Message {object} dropped",
    "backup.drill" "BackupDrilledEvent" CLUSTER None "Restore drill of backup {object}",
    "cluster.restore" "ClusterRestoredEvent" CLUSTER None "Cluster restored from backup {object}",
    "cluster.scrub" "ClusterScrubbedEvent" CLUSTER None "Test copy created from backup {object}",
    "restore.acknowledge" "RevertedRestrictionsAcknowledgedEvent" CLUSTER None "Reverted restrictions acknowledged",
    "restore.repeat" "WithdrawalRepeatedEvent" CLUSTER None "Change reapplied after a restore had reverted it",
    "restore.signing_keys" "SigningKeysRestoredEvent" CLUSTER None "Latest signing keys of the realm restored",
    "restore.vo_signer" "VoSignerRestoredEvent" CLUSTER None "Latest certificate of VO {object} restored",

    "cluster.created" "ClusterCreatedEvent" CLUSTER None "Cluster {object} created",
    "cluster.recovery_custody_confirmed" "RecoveryCustodyConfirmedEvent" CLUSTER None
        "Custody of the recovery bundle confirmed",
    "cluster.recovered" "ClusterRecoveredEvent" CLUSTER None
        "Cluster {object} recovered from a surviving node after quorum loss",
    "cluster.level_raised" "ClusterLevelRaisedEvent" CLUSTER None "Cluster level raised to {object}",
    "join_token.created" "JoinTokenCreatedEvent" CLUSTER None "Join token {object} created",
    "join_token.redeemed" "JoinTokenRedeemedEvent" CLUSTER None "Join token {object} used",
    "data_key.created" "DataKeyCreatedEvent" CLUSTER None "Data key {object} created",
    "rotation.begun" "RotationBegunEvent" CLUSTER None "Rotation started: {object}",
    "rotation.ended" "RotationEndedEvent" CLUSTER None "Rotation finished: {object}",
    "rotation.forced" "RotationForcedEvent" CLUSTER None "Rotation forced without waiting for some nodes: {object}",
    "node.joined" "NodeJoinedEvent" CLUSTER None "Node {object} joined",
    "node.moved" "NodeMovedEvent" CLUSTER None "Address of node {object} changed",
    "node.promoted" "NodePromotedEvent" CLUSTER None "Node {object} promoted to voter",
    "node.demoted" "NodeDemotedEvent" CLUSTER None "Node {object} demoted to read replica",
    "node.removed" "NodeRemovedEvent" CLUSTER None "Node {object} removed",
}

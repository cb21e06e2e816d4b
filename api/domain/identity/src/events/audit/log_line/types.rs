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
    Holder,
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
            Self::Account | Self::Holder => &["account"],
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
    let names = || TYPES.iter().filter_map(|row| row.event.split(' ').next());
    if name.ends_with('.') { names().any(|event| event.starts_with(name)) } else { names().any(|event| event == name) }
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
    "user.erase" "AccountErasedEvent" ACCOUNT Account "Data of a user is erased, who is called {account} from now on",
    "user.erased" "AccountErasureEndedEvent" ACCOUNT Account "Nothing is left of user {account}",
    "user.expire" "AccountExpiredEvent" ACCOUNT Account "Account of user {account} reached its end time",
    "user.readmit" "AccountReadmittedEvent" ACCOUNT Account "The erased user {account} may return",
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
    "user.passkey_changed counter" "PasskeyCounterFellBackEvent" ACCOUNT Account
        "Counter of a passkey of user {account} fell back",
    "user.passkey_changed backup" "PasskeyBackupChangedEvent" ACCOUNT Account
        "A passkey of user {account} changed whether it can be copied",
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
    "user.move_certificates" "X509CertificateUpdatedEvent" ACCOUNT Account "Certificates of user {account} have another issuer",
    "user.end_access" "AccountAccessEndedEvent" ACCOUNT Account "All sessions and tokens of user {account} ended",
    "link.create" "OneTimeLinkCreatedEvent" ACCOUNT Account "One-time link created for user {account}",
    "link.redeem" "PasswordResetEvent" ACCOUNT Account "User {account} reset its password",
    "held_end_date.hold" "EndDateHeldEvent" ACCOUNT Account "An end date of user {account} is held since a restore",
    "held_end_date.drop" "EndDateDroppedEvent" ACCOUNT Account "A held end date of user {account} dropped",
    "held_end_date.drop_role" "RoleEndDateDroppedEvent" REALM None "A held end date of a role of {object} dropped",
    "ending.stage account" "AccountEndStageEvent" ACCOUNT Account "The end of account {account} has come to another stage",
    "ending.stage client" "ClientEndStageEvent" CLIENT_TAG Client "The end of a client has come to another stage",
    "ending.approve" "EndsApprovedEvent" REALM None "Suspensions and removals approved that waited for it",

    "registration.apply" "RegistrationRequestEvent" REGISTRATION None "New registration request {object}",
    "registration.confirm" "RegistrationConfirmEvent" REGISTRATION None "The address of registration request {object} is proved",
    "registration.approve" "RegistrationApproveEvent" REGISTRATION None "Registration request {object} approved",
    "registration.refuse" "RegistrationRejectEvent" REGISTRATION None "Registration request {object} rejected",
    "registration.offer" "RegistrationOfferedEvent" REGISTRATION None
        "The applicant of registration request {object} is asked whether an account is theirs",
    "registration.send_again" "RegistrationMailRepeatedEvent" REGISTRATION None
        "A mail about registration request {object} is sent again",

    "invitation.create" "InvitationCreatedEvent" REGISTRATION None "Invitation {object} sent",
    "invitation.send_again" "InvitationMailRepeatedEvent" REGISTRATION None "Invitation {object} sent again",
    "invitation.withdraw" "InvitationWithdrawnEvent" REGISTRATION None "Invitation {object} withdrawn",
    "invitation.accept" "InvitationAcceptedEvent" REGISTRATION None "A member has accepted invitation {object}",
    "invitation.claim" "InvitationClaimedEvent" REGISTRATION None "A member with another address asks to use invitation {object}",
    "invitation.allow" "InvitationAllowedEvent" REGISTRATION None "A member with another address may use invitation {object}",
    "invitation.turn_down" "InvitationTurnedDownEvent" REGISTRATION None "A member with another address may not use invitation {object}",

    "group_request.create" "GroupRequestCreatedEvent" MEMBERSHIP_INTERVAL Manager "User {account} asked to join group {group}",
    "group_request.approve" "GroupRequestApprovedEvent" MEMBERSHIP_INTERVAL Manager "The request of user {account} to join group {group} was approved",
    "group_request.refuse" "GroupRequestRejectedEvent" MEMBERSHIP_INTERVAL Manager "The request of user {account} to join group {group} was rejected",
    "group_request.withdraw" "GroupRequestDeletedEvent" MEMBERSHIP_INTERVAL Manager "The request of user {account} to join group {group} was removed",

    "group.add_member" "GroupMembershipAddedEvent" ACCOUNT Membership("ACCOUNT_ADD_GROUP_MEMBERSHIP")
        "User {account} was added to group {group}",
    "group.remove_member" "GroupMembershipRemovedEvent" ACCOUNT Membership("ACCOUNT_REMOVE_GROUP_MEMBERSHIP")
        "User {account} was removed from group {group}",
    "group.create" "GroupCreatedEvent" GROUP Group "Group created with name {group}",
    "group.delete" "GroupRemovedEvent" GROUP Group "Group {group} removed",
    "group.update" "GroupReplacedEvent" GROUP Group "Group {group} updated",
    "group.move" "GroupMovedEvent" GROUP Group "Group moved: it is {group} now",
    "group.add_manager" "GroupManagerAddedEvent" GROUP Manager "User {account} manages group {group}",
    "group.remove_manager" "GroupManagerRemovedEvent" GROUP Manager "User {account} no longer manages group {group}",
    "group.expire_member" "GroupMembershipExpiredEvent" GROUP Manager "Membership of user {account} in group {group} expired",
    "group.start_member" "GroupMembershipStartedEvent" GROUP Manager "Membership of user {account} in group {group} started",
    "group.grant_role" "GroupRoleAddedEvent" GROUP Group "Role added to group {group}",
    "group.withdraw_role" "GroupRoleRemovedEvent" GROUP Group "Role removed from group {group}",
    "group.expire_role" "GroupRoleExpiredEvent" GROUP Group "Role of group {group} expired",

    "client.create" "ClientCreatedEvent" CLIENT_TAG Client "Client created",
    "client.register" "ClientRegistered" CLIENT_TAG Client "Client registered",
    "client.update" "ClientUpdatedEvent" CLIENT_TAG Client "Client updated",
    "client.enable" "ClientStatusChangedEvent" CLIENT_TAG Client "Client enabled",
    "client.disable" "ClientStatusChangedEvent" CLIENT_TAG Client "Client disabled",
    "client.rotate_secret" "ClientSecretUpdatedEvent" CLIENT_TAG Client "Client secret updated",
    "client.set_token" "ClientRegistrationAccessTokenRotatedEvent" CLIENT_TAG Client "Client registration access token rotated",
    "client.end_tokens" "ClientTokensEndedEvent" CLIENT_TAG Client "Tokens of a client ended",
    "client.delete" "ClientRemovedEvent" CLIENT_TAG Client "Client removed",
    "client.expire" "UnusedClientsRemovedEvent" CLIENT_TAG None "Registered clients removed that nobody used",
    "client.redeem" "AccountClientOwnerAssigned" ACCOUNT Owner "Owner assigned to client",
    "client.add_owner" "AccountClientOwnerAssigned" ACCOUNT Owner "Owner assigned to client",
    "client.remove_owner" "AccountClientOwnerRemoved" ACCOUNT Owner "Owner removed from client",

    "session.start" "IamAuthenticationSuccessEvent" AUTHENTICATION SignIn "{account} authenticated successfully",
    "session.sign_out" "SignedOutEvent" AUTHENTICATION Account "{account} signed out",
    "session.end" "SessionEndedEvent" AUTHENTICATION Account "A session of {account} was ended",
    "sign_in.delayed" "AuthenticationDelayedEvent" AUTHENTICATION Account
        "Too many attempts to sign in: further ones are delayed",
    "sign_in.incomplete" "AuthenticationIncompleteEvent" AUTHENTICATION Account
        "{account} proved who they are, and has something else to do before they are signed in",
    "refused" "RefusalsCountedEvent" AUTHENTICATION None "What this node refused since the last count",

    "consent.give" "ApprovalGivenEvent" AUTHORIZATION Account "User {account} approved a client",
    "consent.remove" "ApprovalRemovedEvent" AUTHORIZATION Account "Approval of a client by user {account} removed",
    "device_code.approve" "DeviceCodeApprovedEvent" AUTHORIZATION Account "User {account} approved a device",
    "device_code.deny" "DeviceCodeDeniedEvent" AUTHORIZATION Account "User {account} denied a device",
    "device_code.delayed" "DeviceCodeDelayedEvent" AUTHORIZATION Account
        "Too many wrong device codes of user {account}: further ones are delayed",

    "code.reuse" "AuthorizationCodeReusedEvent" TOKEN Holder "Authorization code used again: what it gave has ended",
    "device_code.reuse" "DeviceCodeReusedEvent" TOKEN Holder "Device code used again: what it gave has ended",
    "refresh.reuse" "RefreshTokenReusedEvent" TOKEN Holder "Refresh token used again: what it gave has ended",
    "refresh.revoke" "RevocationEvent" TOKEN Holder "Token revocation request",
    "token.revoke" "RevocationEvent" TOKEN Holder "Token revocation request",

    "scope.create" "ScopeCreatedEvent" SCOPE None "Scope created",
    "scope.update" "ScopeUpdatedEvent" SCOPE None "Scope updated",
    "scope.delete" "ScopeRemovedEvent" SCOPE None "Scope removed",
    "scope_policy.create" "ScopePolicyCreatedEvent" SCOPE_POLICY Policy "Scope policy created",
    "scope_policy.update" "ScopePolicyUpdatedEvent" SCOPE_POLICY Policy "Scope policy updated",
    "scope_policy.delete" "ScopePolicyDeletedEvent" SCOPE_POLICY Policy "Scope policy deleted",
    "exchange_policy.create" "ExchangePolicyCreatedEvent" SCOPE_POLICY None "Exchange policy created",
    "exchange_policy.delete" "ExchangePolicyDeletedEvent" SCOPE_POLICY None "Exchange policy deleted",

    "rules.create" "AupCreatedEvent" AUP None "AUP created",
    "rules.update" "AupUpdatedEvent" AUP None "AUP updated",
    "rules.touch" "AupUpdatedEvent" AUP None "AUP updated: everybody signs it again",
    "rules.delete" "AupDeletedEvent" AUP None "AUP deleted",
    "rules.sign" "AupSignedEvent" AUP Account "User {account} signed the AUP",
    "rules.sign_for" "AupSignedOnBehalfEvent" AUP Account "AUP signed on behalf of user {account}",
    "rules.ask_again" "AupSignatureDeletedEvent" AUP Account "User {account} has to sign the AUP again",

    "idm.create" "IdentityManagerCreatedEvent" REALM None "Identity manager {object} created",
    "idm.update" "IdentityManagerUpdatedEvent" REALM None "Identity manager {object} updated",
    "idm.delete" "IdentityManagerDeletedEvent" REALM None "Identity manager {object} deleted",
    "idm.add_key" "ScimKeyAddedEvent" REALM None "SCIM key made for identity manager {object}",
    "idm.remove_key" "ScimKeyRemovedEvent" REALM None "SCIM key of identity manager {object} removed",
    "idm.agree" "SuspensionsAgreedEvent" REALM None "Identity manager {object} may suspend many people at once",
    "idm.sync" "IdentityManagerReadEvent" REALM None "Identity manager {object} read",
    "idm.groups_missing" "GroupsMissingEvent" REALM None "Identity manager {object} named no groups at a sign-in",
    "idm.user_missing" "SourceUserMissingEvent" REALM None "Identity source {object} no longer lists a user",
    "idm.user_found" "SourceUserFoundEvent" REALM None "Identity source {object} lists a user again",
    "idm.ambiguous" "AmbiguousIdentifiersEvent" REALM None "Identity manager {object} sent identifiers of different people; nobody was signed in",
    "user.import" "AccountImportEvent" ACCOUNT Account "A credential or approval of user {account} taken over from another server",
    "user.set_manager" "AccountMovedEvent" ACCOUNT Account "User {account} belongs to another identity manager",

    "user.grant_app_role" "ApplicationRoleAddedEvent" ACCOUNT Account "Role of an application added to user {account}",
    "user.withdraw_app_role" "ApplicationRoleRemovedEvent" ACCOUNT Account "Role of an application removed from user {account}",
    "user.start_app_role" "ApplicationRoleStartedEvent" ACCOUNT Account "Application role of user {account} started",
    "user.expire_app_role" "ApplicationRoleExpiredEvent" ACCOUNT Account "Application role of user {account} expired",
    "group.grant_app_role" "GroupApplicationRoleAddedEvent" GROUP Group "Role of an application added to group {group}",
    "group.withdraw_app_role" "GroupApplicationRoleRemovedEvent" GROUP Group "Role of an application removed from group {group}",
    "group.start_app_role" "GroupApplicationRoleStartedEvent" GROUP Group "Application role of group {group} started",
    "group.expire_app_role" "GroupApplicationRoleExpiredEvent" GROUP Group "Application role of group {group} expired",
    "app_role.define" "ApplicationRoleDefinedEvent" REALM None "Role {object} defined",
    "app_role.delete" "ApplicationRoleDeletedEvent" REALM None "Role {object} deleted",
    "app_role.propose" "ApplicationRoleProposedEvent" ACCOUNT Account "Role of an application proposed for user {account}",
    "app_role.turn_down" "ApplicationRoleTurnedDownEvent" ACCOUNT Account "Proposal of a role for user {account} turned down",
    "policy_set.save" "PolicySetSavedEvent" REALM None "Policies of application {object} saved",
    "receiver.set" "ReceiverSetEvent" REALM None "Receiver {object} set",
    "receiver.delete" "ReceiverDeletedEvent" REALM None "Receiver {object} deleted",
    "receiver.switch_off" "ReceiverSwitchedOffEvent" REALM None "Receiver {object} switched off",
    "receiver.switch_on" "ReceiverSwitchedOnEvent" REALM None "Receiver {object} switched on",
    "review.create" "ReviewCreatedEvent" REALM None "Review campaign {object} begun",
    "review.answer" "ReviewAnsweredEvent" REALM None "Access reviewed in campaign {object}",
    "review.close" "ReviewClosedEvent" REALM None "Review campaign {object} closed",
    "review.extend" "ReviewExtendedEvent" REALM None "Review campaign {object} extended",
    "review.cancel" "ReviewCancelledEvent" REALM None "Review campaign {object} cancelled",
    "review.hold" "ReviewHeldEvent" REALM None "Review campaign {object} revokes nothing until it is approved",
    "review.approve" "ReviewApprovedEvent" REALM None "Revocations of review campaign {object} approved",
    "organisation.set" "OrganisationSetEvent" GROUP Group "Group {group} is an organisation",
    "organisation.delete" "OrganisationDeletedEvent" GROUP Group "Group {group} is no organisation any more",

    "realm.create" "RealmCreatedEvent" REALM None "Realm created",
    "realm.update" "RealmUpdatedEvent" REALM None "Realm updated",
    "realm.restore" "RealmRestoredEvent" REALM None "Realm restored from a backup",
    "letter.set" "MailTextSetEvent" REALM None "The text of the mail {object} replaced",
    "letter.reset" "MailTextResetEvent" REALM None "The text of the mail {object} is Woad's again",
    "realm.end_tokens" "RealmTokensEndedEvent" REALM None "All tokens of the realm ended",
    "key.publish" "SigningKeyPublishedEvent" REALM None "Signing key {object} published",
    "key.activate" "SigningKeyActivatedEvent" REALM None "Signing key {object} signs now",
    "key.import" "SigningKeyImportedEvent" REALM None "Signing key {object} imported",
    "key.allow_eddsa" "EddsaAllowedEvent" REALM None "Clients may have ID tokens signed by EdDSA",
    "key.retire" "SigningKeyRetiredEvent" REALM None "Signing key {object} retired",
    "key.withdraw" "SigningKeyWithdrawnEvent" REALM None "Signing key {object} withdrawn",
    "vo.create" "VoCreatedEvent" VO None "VO {object} created",
    "vo.update" "VoUpdatedEvent" VO None "VO {object} updated",
    "vo.delete" "VoDeletedEvent" VO None "VO {object} deleted",
    "vo.request_certificate" "VoCertificateRequestedEvent" VO None "Certificate request written for VO {object}",
    "vo.import_signer" "VoSignerImportedEvent" VO None "Certificate imported for VO {object}",
    "vo.switch_signer" "VoSignerSwitchedEvent" VO None "VO {object} signs with another certificate",

    "audit.retain" "AuditRetentionUpdatedEvent" AUDIT None "Retention of audit events set",
    "audit.erase" "AuditEventErasedEvent" AUDIT None "Audit event {object} erased",
    "settings.update" "SettingsUpdatedEvent" CLUSTER None "Settings updated: version {object}",
    "settings.roll_back" "SettingsRolledBackEvent" CLUSTER None "Settings rolled back: version {object}",
    "settings.note_mark" "SettingsMarkNotedEvent" CLUSTER None "Backup folder marked",
    "message.test" "TestMessageCreatedEvent" CLUSTER None "Test message {object} written",
    "message.retry" "MessageRetriedEvent" CLUSTER None "Message {object} is sent once more",
    "message.drop" "MessageDroppedEvent" CLUSTER None "Message {object} dropped",
    "backup.drill" "BackupDrilledEvent" CLUSTER None "Restore drill of backup {object}",
    "cluster.restore" "ClusterRestoredEvent" CLUSTER None "Cluster restored from backup {object}",
    "cluster.scrub" "ClusterScrubbedEvent" CLUSTER None "Copy for tests made of backup {object}",
    "restore.acknowledge" "RevertedRestrictionsAcknowledgedEvent" CLUSTER None "Reverted restrictions acknowledged",
    "restore.repeat" "WithdrawalRepeatedEvent" CLUSTER None "Done again after a restore, which had undone it",
    "restore.signing_keys" "SigningKeysRestoredEvent" CLUSTER None "The restored realm has its newest signing keys",
    "restore.vo_signer" "VoSignerRestoredEvent" CLUSTER None "The restored VO {object} has its newest certificate",

    "cluster.created" "ClusterCreatedEvent" CLUSTER None "Cluster {object} created",
    "cluster.recovery_custody_confirmed" "RecoveryCustodyConfirmedEvent" CLUSTER None "Recovery bundle is in safe custody",
    "cluster.recovered" "ClusterRecoveredEvent" CLUSTER None "Cluster {object} made of a survivor of a lost quorum",
    "cluster.level_raised" "ClusterLevelRaisedEvent" CLUSTER None "Cluster level raised to {object}",
    "join_token.created" "JoinTokenCreatedEvent" CLUSTER None "Join token {object} created",
    "join_token.redeemed" "JoinTokenRedeemedEvent" CLUSTER None "Join token {object} used",
    "data_key.created" "DataKeyCreatedEvent" CLUSTER None "Data key {object} created",
    "rotation.begun" "RotationBegunEvent" CLUSTER None "Rotation begun: {object}",
    "rotation.ended" "RotationEndedEvent" CLUSTER None "Rotation ended: {object}",
    "rotation.forced" "RotationForcedEvent" CLUSTER None "Rotation waits no longer for some nodes: {object}",
    "node.joined" "NodeJoinedEvent" CLUSTER None "Node {object} joined",
    "node.moved" "NodeMovedEvent" CLUSTER None "Node {object} has another address",
    "node.promoted" "NodePromotedEvent" CLUSTER None "Node {object} votes now",
    "node.demoted" "NodeDemotedEvent" CLUSTER None "Node {object} votes no more",
    "node.removed" "NodeRemovedEvent" CLUSTER None "Node {object} removed",
}

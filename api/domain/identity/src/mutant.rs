//! Deliberate bugs for test-only builds, which prove that the access simulator (`tests/access`) can fail.
//!
//! Each one switches off a check, most of which Woad once lacked. As with [the store's](raft_store_core::mutant), a build
//! without the `mutants` feature contains none of them.

/// The environment variable that selects the process's mutant by its [`Mutant::name`].
pub const MUTANT_ENV_VAR: &str = "WOAD_ACCESS_MUTANT";

raft_store_core::mutants! {
    /// A realm's settings refer to groups by name.
    SettingsKeepGroupNames = "settings-keep-group-names",
    /// Cedar policies refer to groups by name.
    CedarKeepsGroupNames = "cedar-keeps-group-names",
    /// A deleted client's exchange policies remain, and apply to the next client with its ID.
    ExchangePolicyOutlivesClient = "exchange-policy-outlives-client",
    /// An owner can add `client_credentials` and scopes to a client as an administrator would.
    OwnerUpdateUnchecked = "owner-update-unchecked",
    /// A client's own tokens ignore the status and the scope policies of its owners.
    OwnerLimitsIgnored = "owner-limits-ignored",
    /// A token carries the user's roles in any audience that its client requests.
    RolesOfAnyAudience = "roles-of-any-audience",
    /// An audience's MFA requirement does not apply to other clients.
    AudienceMfaIgnored = "audience-mfa-ignored",
    /// An audience's access restriction does not apply to other clients.
    AudienceAccessIgnored = "audience-access-ignored",
    /// A role that needs MFA can be used in a session that started with one factor.
    RoleWithoutStepUp = "role-without-step-up",
    /// VOMS and the certificate grant ignore that an identity source has removed the user.
    CertificateSkipsSource = "certificate-skips-source",
    /// An emailed password link works after its address has left the account.
    LinkOutlivesAddress = "link-outlives-address",
    /// The user of an identity provider can get a local password.
    PasswordBypassesProvider = "password-bypasses-provider",
    /// Users can leave a group that a denial or an MFA rule refers to.
    BanLiftedByLeaving = "ban-lifted-by-leaving",
    /// Users can extend their own roles.
    OwnRoleExtended = "own-role-extended",
    /// The manager of a subgroup can invite a member into its ancestors.
    InvitationJoinsAncestors = "invitation-joins-ancestors",
    /// Any caller who can delete a client also deletes its denying exchange policies and its roles that need approval.
    ApprovalDeletedWithClient = "approval-deleted-with-client",
    /// A group manager sees the whole record of every user.
    ManagerReadsAllUsers = "manager-reads-all-users",
    /// An applicant can take another user's ID as their user name.
    UserNameMayBeId = "user-name-may-be-id",
    /// A restore reverts Cedar policies without listing them.
    RestoreOmitsCedar = "restore-omits-cedar",
    /// A restore gives an application role back the roles that it included.
    RestoreRevivesIncludes = "restore-revives-includes",
    /// A restore brings revoked invitations back.
    RestoreRevivesInvitations = "restore-revives-invitations",
    /// An export contains the IDs of the groups in the realm's settings.
    ExportWritesGroupIds = "export-writes-group-ids",
    /// A user whose access was ever revoked, as by a new password, cannot add a second factor.
    StepUpFailsAfterRevocation = "step-up-fails-after-revocation",
    /// The sign-in rules of an audience are not evaluated.
    AudienceRulesIgnored = "audience-rules-ignored",
}

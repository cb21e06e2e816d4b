//! Import of another server's data. `woadctl` reads that server's dump and sends records in a format that is the same
//! for every source.
//!
//! Each record has a *key*, by which later runs recognise it and other records refer to it. Times are in ms since the
//! Unix epoch; zero means unknown or never.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::aup::SetAupRequest;
use crate::claim::SetClaimRequest;
use crate::client::ClientFields;
use crate::endpoint::endpoints;
use crate::exchange::ExchangePolicy;
use crate::identity_source::SourceSettingValues;
use crate::object::JsonObject;
use crate::scope::RealmScope;
use crate::scope_policy::ScopePolicyRequest;
use crate::secret::Secret;
use crate::user::{Attribute, Certificate, Label, LinkedAccount, SshKey, UserFields};

/// The maximum number of records in one request.
pub const MAX_BATCH_SIZE: usize = 25;
/// A prefix for references in place of a key. It is followed by the ID or name of a user or group that exists in the
/// realm, however it was created.
pub const EXISTING_PREFIX: &str = "here:";
/// The maximum number of refresh tokens that a realm keeps for one user: per client, and across all clients. Tokens
/// that services obtained by token exchange are not counted.
pub const MAX_REFRESH_TOKENS: (usize, usize) = (100, 1_000);

/// The maximum number of custom claims of one client.
pub const MAX_CLAIMS_PER_CLIENT: usize = 32;
/// The maximum number of default audiences of one client.
pub const MAX_AUDIENCES: usize = 32;
/// The maximum size of an audience.
pub const MAX_AUDIENCE_BYTES: usize = 1024;
/// The maximum number of members that are notified when a group has an administrative role.
pub const MAX_APPROVERS_PER_GROUP: usize = 20;
/// The time before its end at which an account's expiry is announced, for estimating the emails after an import.
pub const ACCOUNT_NOTICE_MS: u64 = 14 * 86_400_000;
/// The longest time before its end at which a membership's expiry is announced.
pub const MEMBERSHIP_NOTICE_MS: u64 = 21 * 86_400_000;
/// The group that imported users join if they must add a second factor.
pub const MFA_GROUP: &str = "imported-mfa-required";

/// Returns the record key of a client.
#[must_use]
pub fn client_key(id: &str) -> String {
    format!("client:{id}")
}

/// Declares request bodies whose fields are optional and default to empty.
macro_rules! records {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_attr:meta])* $field:ident: $kind:ty,)* })*) => {$(
        #[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
        $(#[$doc])*
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            $($(#[$field_attr])* pub $field: $kind,)*
        }
    )*};
}

records! {
    /// A user to import, including everything that blocks access to the account.
    #[schemars(rename = "FormerPerson")]
    ImportedUser {
        /// The user's fields, including `id`, `end_time_ms` and a plaintext `password`, but without roles and
        /// identities.
        fields: UserFields,
        /// The creation time of the account.
        created_ms: u64,
        /// The time of the user's last sign-in.
        last_login_ms: u64,
        /// The time at which the user signed the acceptable use policy.
        signed_ms: u64,
        /// The user's password hash.
        password_hash: Option<Secret>,
        /// A publicly known password. If the hash matches it, the user is imported without a password.
        known_password: Option<Secret>,
        /// Whether the user must change the password.
        temporary: bool,
        /// Whether the plaintext password is already in use at the source, so that it is kept even if it is weak.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        is_existing_password: bool,
        /// Whether the user must add a second factor at their next sign-in. They join the group
        /// `imported-mfa-required`, whose members must use MFA.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        must_add_factor: bool,
        /// Whether the user has a second factor, even one that `totp_seed` and `passkeys` do not cover.
        second_factor: bool,
        /// The seed of the user's authenticator app, in base64.
        totp_seed: Option<Secret>,
        /// The user's passkeys.
        passkeys: Vec<ImportedPasskey>,
        /// For a source that does not use Woad's IDs: the matching user in the realm. If that user exists, no account
        /// is created.
        same_as: Option<String>,
        /// Like `same_as`, but matches the user who holds these certificates.
        same_as_holder_of: Vec<Certificate>,
        /// The user's identity source, and the user's external ID in it.
        manager: Option<(String, String)>,
    }
    /// A passkey to import.
    #[schemars(rename = "FormerPasskey")]
    ImportedPasskey {
        /// The credential ID, in base64.
        id: String,
        /// The COSE key, in base64.
        key: String,
        /// The relying party ID: the host name that the passkey was created for.
        rp_id: String,
        /// The passkey's label.
        label: String,
        /// The signature counter.
        counter: u32,
        /// Whether the passkey can be used to sign in without a password.
        signs_in_alone: bool,
    }
    /// A group to import.
    #[schemars(rename = "FormerGroup")]
    ImportedGroup {
        /// The group's ID. If omitted, an existing group with the same name is treated as this group.
        id: Option<String>,
        /// The record key of the parent group.
        parent: Option<String>,
        /// The last segment of the group's name.
        name: String,
        /// The purpose of the group.
        description: String,
        /// The group's ID in the provisioning system.
        external_id: String,
        /// The group's labels.
        labels: Vec<JsonObject<Label>>,
        /// The group's attributes.
        attributes: Vec<JsonObject<Attribute>>,
    }
    /// A client to import.
    #[schemars(rename = "FormerClient")]
    ImportedClient {
        /// The client ID.
        id: String,
        /// The client's fields.
        fields: ClientFields,
        /// The client secret.
        secret: Option<Secret>,
        /// The SHA-256 digest of the client secret, in base64. An alternative to `secret`.
        secret_digest: Option<Secret>,
        /// Whether the client is disabled.
        disabled: bool,
        /// Whether the client was registered dynamically, by itself or by a user.
        dynamically_registered: bool,
        /// The creation time of the client.
        created_ms: u64,
        /// The time at which the client last obtained a token.
        last_used_ms: u64,
        /// The SHA-256 digests of the client's registration access tokens, in base64, newest first.
        registration_tokens: Vec<String>,
        /// The custom claims that narrow the roles in the client's tokens, by name. They are saved with the client,
        /// which is suspended if one of them cannot be.
        #[serde(skip_serializing_if = "BTreeMap::is_empty")]
        role_filters: BTreeMap<String, SetClaimRequest>,
    }
    /// A user's grant to a client: a refresh token or a consent.
    #[schemars(rename = "FormerGrant")]
    ImportedGrant {
        /// The record key of the user.
        #[serde(rename = "person")]
        user: String,
        /// The client ID.
        client: String,
        /// The scopes, separated by spaces.
        scope: String,
        /// The expiry time.
        expires_ms: u64,
        /// The SHA-256 digest of the token, in base64. Empty for a consent.
        digest: String,
        /// The token's audiences.
        audience: Vec<String>,
        /// The earliest time at which the token can have been issued.
        issued_ms: u64,
        /// Whether the client obtained the token by token exchange.
        exchanged: bool,
    }
    /// A pending registration request to import.
    #[schemars(rename = "FormerApplication")]
    ImportedRegistration {
        /// The ID that the account will have. Default: a generated one.
        account: Option<String>,
        /// The requested user name.
        user_name: String,
        /// First name.
        given: String,
        /// Last name.
        family: String,
        /// The applicant's verified email address.
        email: String,
        /// The applicant's institution.
        affiliation: String,
        /// The applicant's reason for joining.
        notes: String,
        /// The labels for the account.
        labels: Vec<JsonObject<Label>>,
        /// The certificate that the applicant registered with.
        certificate: Option<Certificate>,
        /// The external account that the applicant registered with.
        linked: Option<LinkedAccount>,
        /// The time at which the request was submitted.
        created_ms: u64,
    }
}

/// The type and content of an import record. Users and groups are referred to by their record keys, also in policies,
/// and clients by their IDs.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[schemars(rename = "ImportedThing")]
#[expect(missing_docs, reason = "the names are self-explanatory")]
pub enum ImportRecordKind {
    /// A JSON Web Key Set with one private key.
    Key {
        keystore: Secret,
        signs: bool,
    },
    /// A private key in base64-encoded DER.
    PrivateKey {
        kid: String,
        der: Secret,
        signs: bool,
    },
    Scope(RealmScope),
    #[serde(rename = "rules")]
    Aup {
        rules: SetAupRequest,
        since_ms: u64,
    },
    #[serde(rename = "identity_manager")]
    IdentitySource {
        id: String,
        preset: String,
        settings: SourceSettingValues,
    },
    Group(ImportedGroup),
    #[serde(rename = "person")]
    User(Box<ImportedUser>),
    Certificate {
        #[serde(rename = "person")]
        user: String,
        certificate: Certificate,
    },
    SshKey {
        #[serde(rename = "person")]
        user: String,
        ssh_key: SshKey,
    },
    LinkedAccount {
        #[serde(rename = "person")]
        user: String,
        account: LinkedAccount,
    },
    Membership {
        #[serde(rename = "person")]
        user: String,
        group: String,
        starts_ms: u64,
        #[serde(rename = "ends_ms")]
        expires_ms: u64,
    },
    Manager {
        #[serde(rename = "person")]
        user: String,
        group: String,
    },
    Administrator {
        #[serde(rename = "person")]
        user: String,
    },
    Reader {
        #[serde(rename = "person")]
        user: String,
    },
    Client(Box<ImportedClient>),
    /// A custom claim of a client that was imported with Keycloak's claims.
    Claim {
        client: String,
        name: String,
        definition: SetClaimRequest,
    },
    Owner {
        #[serde(rename = "person")]
        user: String,
        client: String,
    },
    /// An application role, such as `wiki/editor`, or a realm role.
    AppRole {
        role: String,
        description: String,
        includes: Vec<String>,
    },
    /// An assignment of an application or realm role to a user or a group.
    AppRoleHolder {
        role: String,
        #[serde(rename = "person")]
        user: Option<String>,
        group: Option<String>,
    },
    /// Indicates that the source lacks the scope policy that permits all scopes to all users, which every new realm
    /// has.
    NoPermitAll,
    ScopePolicy(ScopePolicyRequest),
    ExchangePolicy(ExchangePolicy),
    PairwiseSubject {
        #[serde(rename = "person")]
        user: String,
        sector: String,
        subject: String,
    },
    Approval(ImportedGrant),
    RefreshToken(ImportedGrant),
    Application(Box<ImportedRegistration>),
    GroupRequest {
        #[serde(rename = "person")]
        user: String,
        group: String,
        notes: String,
    },
}

/// One record from the source server.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ImportedRecord")]
pub struct ImportRecord {
    /// The record's stable key in the source.
    pub key: String,
    /// The record's content.
    #[serde(rename = "thing")]
    pub content: ImportRecordKind,
}

/// Records to import in one transaction.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ImportRecords")]
pub struct ImportRecordsRequest {
    /// The records to import: at least 1 and at most 25.
    pub records: Vec<ImportRecord>,
    /// Whether to report the outcomes without writing anything.
    #[serde(default)]
    pub dry_run: bool,
}

/// The import status of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ImportState")]
pub enum ImportStatus {
    /// The record was imported by this request.
    Carried,
    /// The record was imported earlier, or already existed in the realm.
    There,
    /// The record was imported earlier and now differs. The realm's version is kept.
    Differs,
    /// The record cannot be imported.
    #[serde(rename = "refused")]
    Rejected,
    /// The record refers to a user, group or client that was not imported. The note holds the missing key.
    Lacks,
}

/// The import status of a record, with explanatory notes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ImportOutcome")]
pub struct ImportOutcome {
    /// The record's status.
    pub state: ImportStatus,
    /// The reason for the status, or the parts of the record that were omitted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The reasons why a client that is now in the realm cannot work as it did, each with the command that fixes it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<String>,
}

impl ImportOutcome {
    /// Creates an outcome that needs no action.
    #[must_use]
    pub const fn new(state: ImportStatus, notes: Vec<String>) -> Self {
        Self { state, notes, actions: Vec::new() }
    }
}

/// The outcomes of an import request.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ImportOutcomes")]
pub struct ImportRecordsResponse {
    /// The outcome of each record, in the order of the request.
    pub outcomes: Vec<ImportOutcome>,
}

endpoints! {
    /// Import up to 25 records from another server. A record is imported only once, even if later changed or deleted.
    IMPORT: Post "/v1/realms/{realm}/import" [Required ImportRecordsRequest];
}

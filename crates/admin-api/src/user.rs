//! A realm's users. A path identifies a user by ID, or by `name:` followed by the user name.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::fields;
use crate::secret::Secret;

/// Declares the component types of a user record. Omitted fields are empty.
macro_rules! parts {
    ($($(#[$doc:meta])* $name:ident { $($(#[$field_attr:meta])* $field:ident: $kind:ty,)* })*) => {$(
        #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        $(#[$doc])*
        #[serde(deny_unknown_fields, default)]
        #[expect(missing_docs, reason = "the field names are self-explanatory")]
        pub struct $name {
            $($(#[$field_attr])* pub $field: $kind,)*
        }
    )*};
}

parts! {
    /// The components of a user's name.
    Name { given: String, family: String, middle: String, prefix: String, suffix: String, formatted: String, }
    /// A telephone number.
    Phone { value: String, kind: String, display: String, primary: bool, }
    /// A photo of the user; `value` is its URL.
    Photo { value: String, kind: String, display: String, primary: bool, }
    /// A postal address.
    Address {
        formatted: String,
        street: String,
        locality: String,
        region: String,
        postal_code: String,
        country: String,
        kind: String,
        primary: bool,
    }
    /// A user's organisational details.
    Enterprise {
        employee_number: String,
        cost_center: String,
        organization: String,
        division: String,
        department: String,
        manager: String,
        manager_name: String,
    }
    /// A role or an entitlement.
    Role { value: String, kind: String, display: String, primary: bool, }
    /// An attribute: a name and a value.
    Attribute {
        name: String,
        value: String,
        /// Whether the user has entered the value, so that it grants nothing. An administrator confirms it by sending
        /// it without this mark. A group's attribute cannot have the mark.
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        self_entered: bool,
    }
    /// A label, identified by its prefix and name.
    Label {
        prefix: String,
        name: String,
        value: String,
    }
    /// A certificate, given in PEM or by its subject and issuer in RFC 2253 format.
    Certificate { subject: String, issuer: String, label: String, pem: String, primary: bool, }
}

/// An email address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[expect(missing_docs, reason = "the field names are self-explanatory")]
pub struct Email {
    pub value: String,
    pub kind: String,
    pub display: String,
    pub primary: bool,
    /// Whether the address is verified. Addresses from an administrator or an import are verified unless this is false.
    pub verified: bool,
}

impl Default for Email {
    fn default() -> Self {
        let value = String::new();
        let kind = String::new();
        let display = String::new();
        Self { value, kind, display, primary: false, verified: true }
    }
}

/// A public SSH key.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SshKey {
    /// The key type and key, in `authorized_keys` format.
    pub value: String,
    /// A label for the key.
    #[serde(default)]
    pub label: String,
    /// Whether this is the primary key. A user's first key is always primary.
    #[serde(default)]
    pub primary: bool,
}

/// A reference to an existing SSH key.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "KnownSshKey")]
pub struct RemoveSshKeyRequest {
    /// The key's digest in base64, as displayed. It may have OpenSSH's `SHA256:` prefix.
    pub fingerprint: String,
}

/// An account at an external identity provider.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkedAccount {
    /// The provider's protocol.
    pub kind: ProviderProtocol,
    /// The provider's issuer or entity ID.
    pub issuer: String,
    /// The user's identifier at the provider.
    pub subject: String,
}

/// The protocol of an external identity provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "each variant is the protocol of that name")]
#[schemars(rename = "Provider")]
pub enum ProviderProtocol {
    Oidc,
    Saml,
}

fields! {
    /// The fields of a user. Omitted fields are left unchanged; an empty string or list clears a field. The fields from
    /// `id` onwards can be set only when creating a user: afterwards each has its own operation or is immutable.
    UserFields {
        /// The name that the user signs in with.
        user_name: String,
        /// Whether the user may sign in.
        active: bool,
        /// The components of the user's name.
        name: JsonObject<Name>,
        /// The full name for display, if it is not the first and last name.
        display_name: String,
        /// The user's nickname.
        nick_name: String,
        /// The URL of the user's profile page.
        profile_url: String,
        /// The title that precedes the user's name.
        title: String,
        /// The user's relationship to the organisation.
        user_type: String,
        /// The language for pages and emails (RFC 5646).
        preferred_language: String,
        /// The locale for numbers and dates (RFC 5646).
        locale: String,
        /// The time zone, as a name from the tz database.
        timezone: String,
        /// Email addresses. The primary address is used, or the first if none is primary.
        emails: Vec<JsonObject<Email>>,
        /// Telephone numbers.
        phones: Vec<JsonObject<Phone>>,
        /// Postal addresses.
        addresses: Vec<JsonObject<Address>>,
        /// Photos, by URL.
        photos: Vec<JsonObject<Photo>>,
        /// The user's ID in the provisioning system.
        external_id: String,
        /// Attributes, which are included in attribute certificates.
        attributes: Vec<JsonObject<Attribute>>,
        /// Labels, each with a unique combination of prefix and name.
        labels: Vec<JsonObject<Label>>,
        /// Whether this is a service account, used by a program rather than a human.
        service_account: bool,
        /// The user's institution.
        affiliation: String,
        /// The user's organisational details.
        enterprise: JsonObject<Enterprise>,
        /// The user's roles in other systems.
        roles: Vec<JsonObject<Role>>,
        /// The user's entitlements in other systems.
        entitlements: Vec<JsonObject<Role>>,
        /// The user's identity assurance levels, such as `https://refeds.org/assurance/IAP/medium`.
        assurance: Vec<String>,
        /// The domain name of the user's home organisation, for the claim `schac_home_organization`.
        home_organization: String,
        /// The URL of the user's website.
        website: String,
        /// The user's gender. OpenID Connect defines `female` and `male`.
        gender: String,
        /// The date of birth: `2000-12-31`, `0000-12-31` without the year, or only the year.
        birthdate: String,
        /// The user's UUID. Default: a generated one.
        id: String,
        /// The user's password.
        password: Secret,
        /// The origin of this data: `administrator` or `import`.
        provenance: String,
        /// The account's end time, in ms since the Unix epoch.
        end_time_ms: u64,
        /// Whether the user is an administrator of the realm.
        administrator: bool,
        /// Whether the user has read access to the whole realm.
        reader: bool,
        /// Certificates that identify the user.
        certificates: Vec<JsonObject<Certificate>>,
        /// Public SSH keys.
        ssh_keys: Vec<JsonObject<SshKey>>,
        /// Linked accounts at external identity providers.
        linked: Vec<JsonObject<LinkedAccount>>,
    }
}

/// An administrator to create.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, clap::Args)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CreateAdministrator")]
pub struct CreateAdministratorRequest {
    /// User name of the administrator.
    #[arg(long, value_name = "NAME", default_value = "admin")]
    pub user_name: String,
    /// Email address of the administrator.
    #[arg(long, value_name = "EMAIL", default_value = "", hide_default_value = true)]
    #[serde(default)]
    pub email: String,
    /// First name.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    #[serde(default)]
    pub given: String,
    /// Last name.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    #[serde(default)]
    pub family: String,
    /// Create the administrator even if the realm already has an active one.
    #[arg(long)]
    #[serde(default)]
    pub another: bool,
}

/// The maximum number of users in a batch, set by the number of records that a transaction may change.
pub const MAX_BATCH_SIZE: usize = 10;

/// A batch of users to create.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CreateUsers")]
pub struct CreateUsersRequest {
    /// The users, with the same fields as for a single user but without passwords.
    pub users: Vec<UserFields>,
}

/// The end time of an account.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SetEndTime")]
pub struct SetEndTimeRequest {
    /// The end time, in ms since the Unix epoch. Must be greater than zero.
    pub end_time_ms: u64,
}

/// The value of an attribute or a label.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SetValue")]
pub struct SetValueRequest {
    /// The new value, which replaces any previous one.
    pub value: String,
}

/// A password to set.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SetPassword")]
pub struct SetPasswordRequest {
    /// The new password.
    pub password: Secret,
    /// Whether the password is temporary: it only lets the user choose a new one at sign-in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub temporary: bool,
}

fields! {
    /// Options for a one-time link at which a user sets their password.
    #[schemars(rename = "CreateLink")]
    CreatePasswordLinkRequest {
        /// The lifetime of the link, in seconds. Default: the maximum.
        valid_seconds: u64,
    }
}

endpoints! {
    /// Create a realm administrator, with a one-time link at which they set their password.
    CREATE_ADMINISTRATOR: Post "/v1/realms/{realm}/administrators" [Required CreateAdministratorRequest];
    /// Create a user.
    CREATE: Post "/v1/realms/{realm}/users" [Required UserFields];
    /// Create up to ten users without passwords in one request.
    CREATE_BATCH: Post "/v1/realms/{realm}/users/batch" [Required CreateUsersRequest];
    /// List a realm's users in pages: all by ID, sorted search results, or matches for a name or email address.
    LIST: Get "/v1/realms/{realm}/users" {"count" "after" "name" "email" "search" "status" "authority" "sort" "reverse" "stale"};
    /// Show a user with their groups, without the password.
    SHOW: Get "/v1/realms/{realm}/users/{user}" {"stale"};
    /// Update the specified fields of a user.
    UPDATE: Patch "/v1/realms/{realm}/users/{user}" [Required UserFields];
    /// Delete a user, freeing the name and revoking tokens on every node. `erase=true` also erases their personal data.
    DELETE: Delete "/v1/realms/{realm}/users/{user}" {"erase"};
    /// Export all data held about a user, to be given to that user.
    EXPORT_DATA: Get "/v1/realms/{realm}/users/{user}/data";
    /// Suspend a user. Their sessions and tokens are invalid on every node when the call returns.
    SUSPEND: Post "/v1/realms/{realm}/users/{user}/suspend";
    /// Allow a suspended user to sign in again. Their earlier sessions and tokens stay invalid.
    RESTORE: Post "/v1/realms/{realm}/users/{user}/restore";
    /// Set an account's end time.
    SET_END_TIME: Put "/v1/realms/{realm}/users/{user}/end-time" [Required SetEndTimeRequest];
    /// Remove an account's end time.
    CLEAR_END_TIME: Delete "/v1/realms/{realm}/users/{user}/end-time";
    /// List the end times of accounts and memberships that are on hold since a restore, for all users or one.
    HELD_END_TIMES: Get "/v1/realms/{realm}/held-end-dates" {"count" "after" "user"};
    /// Reinstate a page of held end times. Accounts and memberships that are overdue expire immediately.
    APPLY_HELD_END_TIMES: Post "/v1/realms/{realm}/held-end-dates/apply" {"count" "after" "user"};
    /// Permanently discard a page of held end times.
    DROP_HELD_END_TIMES: Post "/v1/realms/{realm}/held-end-dates/drop" {"count" "after" "user"};
    /// Grant a user the administrator or reader authority of the realm.
    GRANT: Put "/v1/realms/{realm}/users/{user}/authorities/{authority}";
    /// Revoke the administrator or reader authority from a user.
    REVOKE: Delete "/v1/realms/{realm}/users/{user}/authorities/{authority}";
    /// Set one attribute of a user. Other attributes are left unchanged.
    SET_ATTRIBUTE: Put "/v1/realms/{realm}/users/{user}/attributes/{name}" [Required SetValueRequest];
    /// Remove one attribute of a user.
    REMOVE_ATTRIBUTE: Delete "/v1/realms/{realm}/users/{user}/attributes/{name}";
    /// Set one label of a user, given as `[prefix/]name`. Other labels are left unchanged.
    SET_LABEL: Put "/v1/realms/{realm}/users/{user}/labels/{label}" [Required SetValueRequest];
    /// Remove one label of a user.
    REMOVE_LABEL: Delete "/v1/realms/{realm}/users/{user}/labels/{label}";
    /// Add a certificate to a user, or update the label and primary flag of an existing one.
    ADD_CERTIFICATE: Post "/v1/realms/{realm}/users/{user}/certificates" [Required Certificate];
    /// Remove a user's certificate. It is given in the body, because its names may be too long for a path.
    REMOVE_CERTIFICATE: Post "/v1/realms/{realm}/users/{user}/certificates/remove" [Required Certificate];
    /// Add a public SSH key to a user, or update the label and primary flag of an existing one.
    ADD_SSH_KEY: Post "/v1/realms/{realm}/users/{user}/ssh-keys" [Required SshKey];
    /// Remove a user's public SSH key.
    REMOVE_SSH_KEY: Post "/v1/realms/{realm}/users/{user}/ssh-keys/remove" [Required RemoveSshKeyRequest];
    /// Link a user's account at an external identity provider.
    LINK_ACCOUNT: Post "/v1/realms/{realm}/users/{user}/linked" [Required LinkedAccount];
    /// Unlink a user's account at an external identity provider.
    UNLINK_ACCOUNT: Post "/v1/realms/{realm}/users/{user}/linked/remove" [Required LinkedAccount];
    /// Set a user's permanent or temporary password. Their sessions and tokens become invalid on every node.
    SET_PASSWORD: Put "/v1/realms/{realm}/users/{user}/password" [Required SetPasswordRequest];
    /// Create a one-time link at which a user sets their password.
    CREATE_LINK: Post "/v1/realms/{realm}/users/{user}/set-password-link" [Optional CreatePasswordLinkRequest];
    /// List a user's second factors.
    FACTORS: Get "/v1/realms/{realm}/users/{user}/factors";
    /// Remove all second factors of a user, and terminate their sessions.
    RESET_FACTORS: Delete "/v1/realms/{realm}/users/{user}/factors";
    /// List the browsers in which a user can skip their second factor.
    TRUSTED_DEVICES: Get "/v1/realms/{realm}/users/{user}/trusted-devices";
    /// Remove one of a user's trusted devices.
    REMOVE_TRUSTED_DEVICE: Delete "/v1/realms/{realm}/users/{user}/trusted-devices/{device}";
    /// List a user's recent sign-ins, including failed ones, and the conditions that block the next one.
    SIGN_INS: Get "/v1/realms/{realm}/users/{user}/sign-ins";
    /// List a user's sessions.
    SESSIONS: Get "/v1/realms/{realm}/users/{user}/sessions";
    /// Terminate a user's sessions, and revoke every token that clients hold on their behalf.
    TERMINATE_SESSIONS: Delete "/v1/realms/{realm}/users/{user}/sessions";
    /// Terminate one of a user's sessions.
    TERMINATE_SESSION: Delete "/v1/realms/{realm}/users/{user}/sessions/{session}";
}

//! People of a realm. A path names a person by id, or by `name:` and the user name.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::fields::fields;
use crate::object::Object;
use crate::secret::Secret;

/// Declares the types of a record's parts. Fields that a body leaves out are empty.
macro_rules! parts {
    ($($(#[$doc:meta])* $name:ident { $($(#[$of_field:meta])* $field:ident: $kind:ty,)* })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        #[expect(missing_docs, reason = "the parts' names say it")]
        pub struct $name {
            $($(#[$of_field])* pub $field: $kind,)*
        }
    )*};
}

parts! {
    /// A name.
    Name { given: String, family: String, middle: String, prefix: String, suffix: String, formatted: String, }
    /// A telephone number.
    Phone { value: String, kind: String, display: String, primary: bool, }
    /// A picture.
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
    /// What the organisation knows of somebody.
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
    /// A name and a value.
    Attribute { name: String, value: String, }
    /// A label.
    Label {
        prefix: String,
        name: String,
        value: String,
    }
    /// A certificate: in PEM, or by both its names as RFC 2253 writes them.
    Certificate { subject: String, issuer: String, label: String, pem: String, primary: bool, }
}

/// An e-mail address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[expect(missing_docs, reason = "the parts' names say it")]
pub struct Email {
    pub value: String,
    pub kind: String,
    pub display: String,
    pub primary: bool,
    /// One that an administrator or an import gives counts as verified unless it says that it is not.
    pub verified: bool,
}

impl Default for Email {
    fn default() -> Self {
        let (value, kind, display) = (String::new(), String::new(), String::new());
        Self { value, kind, display, primary: false, verified: true }
    }
}

/// A public SSH key.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SshKey {
    /// Type and key, as they stand in `authorized_keys`.
    pub value: String,
    /// A name for it.
    #[serde(default)]
    pub label: String,
    /// Whether it is the one that counts. The first always is.
    #[serde(default)]
    pub primary: bool,
}

/// An SSH key that is there.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct KnownSshKey {
    /// Its digest in base64, as it is shown; `SHA256:` may stand before it, as OpenSSH writes it.
    pub fingerprint: String,
}

/// An account at another provider.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkedAccount {
    /// What the provider speaks.
    pub kind: Provider,
    /// The provider: an issuer, or an entity id.
    pub issuer: String,
    /// What it calls them.
    pub subject: String,
}

/// What another provider speaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "each is the protocol of that name")]
pub enum Provider {
    Oidc,
    Saml,
}

fields! {
    /// What may be said of a person. What is left out stays as it is; an empty text or list unsets. Those from `id` on are
    /// for a new person alone: later each has an operation of its own, or is for ever.
    UserFields {
        /// What they sign in with.
        user_name: String,
        /// Whether they may sign in.
        active: bool,
        /// Their name, in parts.
        name: Object<Name>,
        /// The whole name as it is shown, where that is not the first and the last.
        display_name: String,
        /// What friends call them.
        nick_name: String,
        /// A page about them.
        profile_url: String,
        /// Before their name.
        title: String,
        /// What they are to the organisation.
        user_type: String,
        /// For pages and mail (RFC 5646).
        preferred_language: String,
        /// For numbers and dates (RFC 5646).
        locale: String,
        /// Of the tz database.
        timezone: String,
        /// E-mail addresses; the primary counts, else the first.
        emails: Vec<Object<Email>>,
        /// Telephone numbers.
        phones: Vec<Object<Phone>>,
        /// Postal addresses.
        addresses: Vec<Object<Address>>,
        /// Pictures, by URL.
        photos: Vec<Object<Photo>>,
        /// The provisioning system's id of them.
        external_id: String,
        /// Attributes, which attribute certificates tell.
        attributes: Vec<Object<Attribute>>,
        /// Labels.
        labels: Vec<Object<Label>>,
        /// Not a person but a program with an account.
        service_account: bool,
        /// Institute.
        affiliation: String,
        /// What the organisation knows of them.
        enterprise: Object<Enterprise>,
        /// Roles.
        roles: Vec<Object<Role>>,
        /// Entitlements.
        entitlements: Vec<Object<Role>>,
        /// How well their identity was checked, such as `https://refeds.org/assurance/IAP/medium`.
        assurance: Vec<String>,
        /// A page of theirs.
        website: String,
        /// Their gender; `female` and `male` are those that OpenID Connect knows.
        gender: String,
        /// When they were born: `2000-12-31`, `0000-12-31` without the year, or the year alone.
        birthdate: String,
        /// A UUID; without one it is drawn.
        id: String,
        /// Their password.
        password: Secret,
        /// Who says all this: `administrator` or `import`.
        provenance: String,
        /// When the account ends, ms since 1970.
        end_time_ms: u64,
        /// Whether they administer the realm.
        administrator: bool,
        /// Whether they see all of the realm.
        reader: bool,
        /// Certificates by which they are known.
        certificates: Vec<Object<Certificate>>,
        /// Public SSH keys.
        ssh_keys: Vec<Object<SshKey>>,
        /// Accounts at other providers.
        linked: Vec<Object<LinkedAccount>>,
    }
}

/// An administrator to be.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct CreateAdministrator {
    /// Their user name.
    #[arg(long, value_name = "NAME", default_value = "admin")]
    pub user_name: String,
    /// Their e-mail address.
    #[arg(long, value_name = "MAIL", default_value = "", hide_default_value = true)]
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
    /// Make one even though the realm has an active administrator.
    #[arg(long)]
    #[serde(default)]
    pub another: bool,
}

/// Users of a batch at most: a transaction may change so many records.
pub const MOST_AT_ONCE: usize = 10;

/// Several people to be.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateUsers {
    /// As for one of them, without passwords.
    pub users: Vec<UserFields>,
}

/// When an account ends.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetEndTime {
    /// ms since 1970, above zero.
    pub end_time_ms: u64,
}

/// What an attribute or a label says.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetValue {
    /// The text.
    pub value: String,
}

/// A password.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetPassword {
    /// It.
    pub password: Secret,
    /// Whether it only lets the person choose another one, when they sign in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub temporary: bool,
}

fields! {
    /// A page, good once, where somebody sets their password.
    CreateLink {
        /// For how long it is good; without it, as long as one may be.
        valid_seconds: u64,
    }
}

endpoints! {
    /// Make somebody who administers the realm, and a page, good once, where they set their password.
    CREATE_ADMINISTRATOR: Post "/v1/realms/{realm}/administrators" [Required CreateAdministrator];
    /// Make a person.
    CREATE: Post "/v1/realms/{realm}/users" [Required UserFields];
    /// Make up to ten people without passwords at once.
    CREATE_BATCH: Post "/v1/realms/{realm}/users/batch" [Required CreateUsers];
    /// List the people of a realm in pages: all by id, those of a search in an order, or those of a name or an address.
    LIST: Get "/v1/realms/{realm}/users" {"count" "after" "name" "email" "search" "status" "authority" "sort" "reverse" "stale"};
    /// Show a person with their groups, never their password.
    SHOW: Get "/v1/realms/{realm}/users/{user}" {"stale"};
    /// Change the fields of a person that are named.
    UPDATE: Patch "/v1/realms/{realm}/users/{user}" [Required UserFields];
    /// Delete a person. Their name is free and their tokens are dead at every node once this has answered. `erase=true`: see erasures.
    DELETE: Delete "/v1/realms/{realm}/users/{user}" {"erase"};
    /// Show everything that is held of a person, for that person.
    DATA: Get "/v1/realms/{realm}/users/{user}/data";
    /// Keep a person from signing in. Their sessions and tokens are dead at every node once this has answered.
    SUSPEND: Post "/v1/realms/{realm}/users/{user}/suspend";
    /// Let a suspended person sign in again. What they had before stays dead.
    RESTORE: Post "/v1/realms/{realm}/users/{user}/restore";
    /// Set when an account ends.
    SET_END_TIME: Put "/v1/realms/{realm}/users/{user}/end-time" [Required SetEndTime];
    /// Let an account never end.
    CLEAR_END_TIME: Delete "/v1/realms/{realm}/users/{user}/end-time";
    /// List the end dates of accounts and memberships that don't count since a restore; all, or those of one person.
    HELD_END_DATES: Get "/v1/realms/{realm}/held-end-dates" {"count" "after" "user"};
    /// Put a page of these end dates back. What should have ended already ends at once.
    APPLY_HELD_END_DATES: Post "/v1/realms/{realm}/held-end-dates/apply" {"count" "after" "user"};
    /// Drop a page of these end dates for good.
    DROP_HELD_END_DATES: Post "/v1/realms/{realm}/held-end-dates/drop" {"count" "after" "user"};
    /// Make a person an administrator or a reader of the realm.
    GRANT: Put "/v1/realms/{realm}/users/{user}/authorities/{authority}";
    /// Take that from them again.
    WITHDRAW: Delete "/v1/realms/{realm}/users/{user}/authorities/{authority}";
    /// Set one attribute of a person; the others stay.
    SET_ATTRIBUTE: Put "/v1/realms/{realm}/users/{user}/attributes/{name}" [Required SetValue];
    /// Remove one attribute of a person.
    REMOVE_ATTRIBUTE: Delete "/v1/realms/{realm}/users/{user}/attributes/{name}";
    /// Set one label of a person, named as `[prefix/]name`; the others stay.
    SET_LABEL: Put "/v1/realms/{realm}/users/{user}/labels/{label}" [Required SetValue];
    /// Remove one label of a person.
    REMOVE_LABEL: Delete "/v1/realms/{realm}/users/{user}/labels/{label}";
    /// Add a certificate by which a person is known, or change label and rank of one that they have.
    ADD_CERTIFICATE: Post "/v1/realms/{realm}/users/{user}/certificates" [Required Certificate];
    /// Remove a certificate of a person. The body names it, since names of certificates may be longer than a path.
    REMOVE_CERTIFICATE: Post "/v1/realms/{realm}/users/{user}/certificates/remove" [Required Certificate];
    /// Add a public SSH key of a person, or change label and rank of one that they have.
    ADD_SSH_KEY: Post "/v1/realms/{realm}/users/{user}/ssh-keys" [Required SshKey];
    /// Remove a public SSH key of a person.
    REMOVE_SSH_KEY: Post "/v1/realms/{realm}/users/{user}/ssh-keys/remove" [Required KnownSshKey];
    /// Link an account that a person has at another provider.
    LINK_ACCOUNT: Post "/v1/realms/{realm}/users/{user}/linked" [Required LinkedAccount];
    /// Remove such a link.
    UNLINK_ACCOUNT: Post "/v1/realms/{realm}/users/{user}/linked/remove" [Required LinkedAccount];
    /// Set a person's password, for good or until they sign in. Their sessions and tokens are dead at every node then.
    SET_PASSWORD: Put "/v1/realms/{realm}/users/{user}/password" [Required SetPassword];
    /// Make a page, good once, where a person sets their password.
    CREATE_LINK: Post "/v1/realms/{realm}/users/{user}/set-password-link" [Optional CreateLink];
    /// List a person's second factors.
    FACTORS: Get "/v1/realms/{realm}/users/{user}/factors";
    /// Remove all second factors of a person, and end their sessions.
    RESET_FACTORS: Delete "/v1/realms/{realm}/users/{user}/factors";
    /// List a person's sessions.
    SESSIONS: Get "/v1/realms/{realm}/users/{user}/sessions";
    /// End a person's sessions, and every token that applications hold in their name.
    END_SESSIONS: Delete "/v1/realms/{realm}/users/{user}/sessions";
    /// End one of a person's sessions.
    END_SESSION: Delete "/v1/realms/{realm}/users/{user}/sessions/{session}";
}

//! Taking over what another server holds. `woadctl` reads its dump, and sends records that are the same for every source.
//!
//! Each record has a *key*, by which later runs know it again and other records name it. Times are ms since 1970; zero: not known, or
//! never.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::client::ClientFields;
use crate::endpoint::endpoints;
use crate::exchange::ExchangePolicy;
use crate::idm::Settings;
use crate::object::Object;
use crate::policy::Policy;
use crate::rules::SetRules;
use crate::scope::RealmScope;
use crate::secret::Secret;
use crate::user::{Attribute, Certificate, Label, LinkedAccount, SshKey, UserFields};

/// Records of one request at most.
pub const MOST_AT_ONCE: usize = 25;
/// In place of a key: what follows is the id or name of a person or group that the realm has, however it came there.
pub const HERE: &str = "here:";
/// Refresh tokens of one person with one client, and with all, that a realm keeps. Those that services exchanged don't count.
pub const MOST_TOKENS: (usize, usize) = (100, 1_000);

/// The key of a client.
#[must_use]
pub fn client_key(id: &str) -> String {
    format!("client:{id}")
}

/// Declares bodies whose fields may be left out, and are empty then.
macro_rules! records {
    ($($(#[$doc:meta])* $name:ident { $($(#[$of_field:meta])* $field:ident: $kind:ty,)* })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            $($(#[$of_field])* pub $field: $kind,)*
        }
    )*};
}

records! {
    /// A person, with all that closes their account.
    FormerPerson {
        /// Their fields, with `id`, `end_time_ms` and a `password` in the clear; without roles and identities.
        fields: UserFields,
        /// When the account was made.
        created_ms: u64,
        /// When they last signed in.
        last_login_ms: u64,
        /// When they signed the rules of use.
        signed_ms: u64,
        /// The hash of their password.
        password_hash: Option<Secret>,
        /// A password that everybody knows: if the hash is of this, they get none.
        known_password: Option<Secret>,
        /// Whether they have to replace their password.
        temporary: bool,
        /// Whether they have a second factor, be it one that is not among the next.
        second_factor: bool,
        /// The seed of their authenticator app, in base64.
        totp_seed: Option<Secret>,
        /// Their passkeys.
        passkeys: Vec<FormerPasskey>,
        /// Where the source has no ids of ours: who is the same person, if the realm has them. Then no account is made.
        same_as: Option<String>,
        /// The same, by the certificates that they have.
        same_as_holder_of: Vec<Certificate>,
        /// The identity manager that they belong to, and their id there.
        manager: Option<(String, String)>,
    }
    /// A passkey.
    FormerPasskey {
        /// The credential id, in base64.
        id: String,
        /// Its COSE key, in base64.
        key: String,
        /// The host name that it was made for.
        rp_id: String,
        /// What it is called.
        label: String,
        /// Its signature counter.
        counter: u32,
        /// Whether it signs in without a password.
        signs_in_alone: bool,
    }
    /// A group.
    FormerGroup {
        /// Its id. Without one, a group of this name that the realm has is the same.
        id: Option<String>,
        /// The key of the group above.
        parent: Option<String>,
        /// The last part of its name.
        name: String,
        /// What it is for.
        description: String,
        /// The provisioning system's id of it.
        external_id: String,
        /// Its labels.
        labels: Vec<Object<Label>>,
        /// Its attributes.
        attributes: Vec<Object<Attribute>>,
    }
    /// A client.
    FormerClient {
        /// Its id.
        id: String,
        /// Its fields.
        fields: ClientFields,
        /// Its secret.
        secret: Option<Secret>,
        /// Or the SHA-256 of that, in base64.
        secret_digest: Option<Secret>,
        /// Whether it is disabled.
        disabled: bool,
        /// Whether it registered itself, or a user registered it.
        dynamically_registered: bool,
        /// When it was made.
        created_ms: u64,
        /// When it last got a token.
        last_used_ms: u64,
        /// The SHA-256 of its registration access tokens, in base64, the newest first.
        registration_tokens: Vec<String>,
    }
    /// What somebody granted a client: a refresh token, or an approval.
    FormerGrant {
        /// The person's key.
        person: String,
        /// The client's id.
        client: String,
        /// The scopes, between blanks.
        scope: String,
        /// When it ends.
        expires_ms: u64,
        /// The SHA-256 of the token, in base64; empty for an approval.
        digest: String,
        /// The token's audiences.
        audience: Vec<String>,
        /// When the token was issued at the earliest.
        issued_ms: u64,
        /// Whether the client got the token by an exchange.
        exchanged: bool,
    }
    /// An application for an account that waits for a decision.
    FormerApplication {
        /// The id that the account will have; without one it is drawn.
        account: Option<String>,
        /// The user name that they would like to have.
        user_name: String,
        /// First name.
        given: String,
        /// Last name.
        family: String,
        /// Their address, which they have proved.
        email: String,
        /// Their institute.
        affiliation: String,
        /// Why they want to join.
        notes: String,
        /// What the account is labelled with.
        labels: Vec<Object<Label>>,
        /// The certificate that they came with.
        certificate: Option<Certificate>,
        /// The account elsewhere that they came with.
        linked: Option<LinkedAccount>,
        /// When they applied.
        created_ms: u64,
    }
}

/// What a record is. People and groups are named by their keys, also in policies; clients by their ids.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[schemars(rename = "ImportedThing")]
#[expect(missing_docs, reason = "the names say it")]
pub enum Thing {
    /// A JSON Web Key Set with one private key.
    Key {
        keystore: Secret,
        signs: bool,
    },
    /// A private key in DER and base64.
    PrivateKey {
        kid: String,
        der: Secret,
        signs: bool,
    },
    Scope(RealmScope),
    Rules {
        rules: SetRules,
        since_ms: u64,
    },
    IdentityManager {
        id: String,
        preset: String,
        settings: Settings,
    },
    Group(FormerGroup),
    Person(Box<FormerPerson>),
    Certificate {
        person: String,
        certificate: Certificate,
    },
    SshKey {
        person: String,
        ssh_key: SshKey,
    },
    LinkedAccount {
        person: String,
        account: LinkedAccount,
    },
    Membership {
        person: String,
        group: String,
        starts_ms: u64,
        ends_ms: u64,
    },
    Manager {
        person: String,
        group: String,
    },
    Administrator {
        person: String,
    },
    Reader {
        person: String,
    },
    Client(Box<FormerClient>),
    Owner {
        person: String,
        client: String,
    },
    /// A role of an application, as `wiki/editor`, or of the realm.
    AppRole {
        role: String,
        description: String,
        includes: Vec<String>,
    },
    /// Such a role for a person or for a group.
    AppRoleHolder {
        role: String,
        person: Option<String>,
        group: Option<String>,
    },
    /// The source has no scope policy that permits everything to everybody, as each new realm has.
    NoPermitAll,
    ScopePolicy(Policy),
    ExchangePolicy(ExchangePolicy),
    PairwiseSubject {
        person: String,
        sector: String,
        subject: String,
    },
    Approval(FormerGrant),
    RefreshToken(FormerGrant),
    Application(Box<FormerApplication>),
    GroupRequest {
        person: String,
        group: String,
        notes: String,
    },
}

/// One thing of the source.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ImportedRecord")]
pub struct Record {
    /// What the source calls it for ever.
    pub key: String,
    /// It.
    pub thing: Thing,
}

/// Records that are taken in one transaction.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportRecords {
    /// They.
    pub records: Vec<Record>,
    /// Whether nothing is written.
    #[serde(default)]
    pub dry_run: bool,
}

/// What became of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "ImportState")]
pub enum State {
    /// It came now.
    Carried,
    /// It came before, or the realm had it.
    There,
    /// It came before and differs now: what the realm has stays.
    Differs,
    /// It can't be had.
    Refused,
    /// It names a person, group or client that was not carried. The note is that key.
    Lacks,
}

/// The same, with what is to be said.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ImportOutcome")]
pub struct Outcome {
    /// What became of it.
    pub state: State,
    /// Why, or what of it was left out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

/// What became of each record, in their order.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ImportOutcomes {
    /// See [`Outcome`].
    pub outcomes: Vec<Outcome>,
}

endpoints! {
    /// Take over up to 25 records of another server. What came once never comes again, whatever has become of it.
    IMPORT: Post "/v1/realms/{realm}/import" [Required ImportRecords];
}

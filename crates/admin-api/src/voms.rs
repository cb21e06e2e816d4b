//! Virtual organisations (VOs) of a realm, for clients and sites that speak VOMS.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;
use crate::fields::fields;
use crate::object::Object;

fields! {
    /// How a VO behaves. What is left out stays, or is the default of a new VO.
    #[derive(clap::Args)]
    VoSettings {
        /// The longest life of an attribute certificate. A new VO has 12 hours.
        #[arg(
            long = "max-lifetime",
            alias = "max-lifetime-seconds",
            value_name = "TIME",
            value_parser = crate::span::seconds,
        )]
        max_lifetime_seconds: u32,
        /// Whether FQANs are written without /Role=NULL/Capability=NULL, as sites with old policies may need it.
        #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
        short_fqans: bool,
        /// The label that makes a subgroup a role. A new VO has voms.role.
        #[arg(long, value_name = "LABEL")]
        role_label: String,
        /// The label of groups that are told only when asked for. A new VO has wlcg.optional-group.
        #[arg(long, value_name = "LABEL")]
        optional_label: String,
        /// Whether any host with a certificate may read the list of members, as scripts of sites do.
        #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
        member_list: bool,
        /// Whether a proxy that already has attribute certificates of the VO can get groups and roles that these don't name.
        #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
        extendable_proxies: bool,
    }
}

/// A VO to be.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateVo {
    /// Lower-case letters, digits and hyphens between dots. The realm's top group of this name holds its members.
    pub name: String,
    /// The host that clients and sites know.
    pub host: String,
    /// The port that they know.
    pub port: u16,
    /// How it behaves.
    #[serde(default)]
    pub settings: Object<VoSettings>,
    /// The certificate that an older server signed with, in PEM; without one a request for a new one is answered.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub certificate: String,
    /// Its private key in PEM.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Secret>,
    /// The subject to request a certificate for; without one the host name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
}

fields! {
    /// What changes of a VO.
    UpdateVo {
        /// The host that clients and sites know.
        host: String,
        /// The port that they know.
        port: u16,
        /// How it behaves.
        settings: Object<VoSettings>,
    }
}

/// A certificate to ask an authority for.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RequestCertificate {
    /// For a new key, in place of one that waits for its certificate. Otherwise it is for that one, or else for the present
    /// key.
    pub new_key: bool,
    /// Its subject; without one that of the present certificate, or the host name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subject: String,
}

/// What an authority answered, or another server had.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportCertificate {
    /// The certificate with those of its authorities, in PEM.
    pub certificate: String,
    /// Its private key in PEM, if it is none of the VO's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Secret>,
}

/// An authority that has a new name.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveIssuer {
    /// Its name up to now, as `CN=CA,C=IT` or `/C=IT/CN=CA`.
    pub from: String,
    /// Its new name.
    pub to: String,
}

endpoints! {
    /// Make a VO with a new key and a request for its certificate, or with those of an older server.
    CREATE: Post "/v1/realms/{realm}/vos" [Required CreateVo];
    /// List the VOs of a realm.
    LIST: Get "/v1/realms/{realm}/vos" {"stale"};
    /// Show a VO with its signers and what sites need to know.
    SHOW: Get "/v1/realms/{realm}/vos/{vo}" {"stale"};
    /// Change a VO's settings.
    UPDATE: Patch "/v1/realms/{realm}/vos/{vo}" [Required UpdateVo];
    /// Delete a VO with its keys. The groups stay.
    DELETE: Delete "/v1/realms/{realm}/vos/{vo}";
    /// Answer a certificate request for an authority.
    REQUEST: Post "/v1/realms/{realm}/vos/{vo}/request-certificate" [Optional RequestCertificate];
    /// Import a VO's certificate. One with another name or issuer waits until it is switched to.
    IMPORT: Post "/v1/realms/{realm}/vos/{vo}/certificate" [Required ImportCertificate];
    /// Switch to the signer that waits, and back.
    SWITCH: Post "/v1/realms/{realm}/vos/{vo}/switch";
    /// List in pages who is in a VO, in one of its groups or has one of its roles, with their certificates.
    MEMBERS: Get "/v1/realms/{realm}/vos/{vo}/members" {"fqan" "count" "after"};
    /// Say what certificates and tokens tell of a person's groups, and of each why.
    EXPLAIN: Get "/v1/realms/{realm}/users/{user}/voms";
    /// Give the people of a page the new name of their certificates' authority.
    MOVE_ISSUER: Post "/v1/realms/{realm}/certificates/move-issuer" [Required MoveIssuer] {"count" "after"};
}

//! A realm's virtual organisations (VOs), for clients and sites that use VOMS.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::fields;

fields! {
    /// The settings of a VO. Omitted settings are left unchanged, or have their defaults in a new VO.
    #[derive(clap::Args)]
    VoSettings {
        /// Maximum lifetime of an attribute certificate. Default for a new VO: 12 hours.
        #[arg(
            long = "max-lifetime",
            alias = "max-lifetime-seconds",
            value_name = "TIME",
            value_parser = crate::duration::parse_seconds,
        )]
        max_lifetime_seconds: u32,
        /// Write FQANs without /Role=NULL/Capability=NULL, as sites with old policies may require.
        #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
        short_fqans: bool,
        /// Label that marks a subgroup as a role. Default for a new VO: voms.role.
        #[arg(long, value_name = "LABEL")]
        role_label: String,
        /// Label of groups that are included only on request. Default for a new VO: wlcg.optional-group.
        #[arg(long, value_name = "LABEL")]
        optional_label: String,
        /// Allow any host with a certificate to read the member list, as site scripts do.
        #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
        member_list: bool,
        /// Allow a proxy that already holds attribute certificates of the VO to obtain groups and roles that they do
        /// not include.
        #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
        extendable_proxies: bool,
    }
}

/// A VO to create.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CreateVo")]
pub struct CreateVoRequest {
    /// The VO name: dot-separated labels of letters, digits, underscores and hyphens. The realm's top-level group of
    /// exactly this name holds the VO's members.
    pub name: String,
    /// The host name by which clients and sites know the VO.
    pub host: String,
    /// The port by which clients and sites know the VO.
    pub port: u16,
    /// The VO's settings.
    #[serde(default)]
    pub settings: JsonObject<VoSettings>,
    /// The signing certificate of a previous server, in PEM. If omitted, the response contains a certificate signing
    /// request.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub certificate: String,
    /// The certificate's private key, in PEM.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Secret>,
    /// The subject of the certificate signing request. Default: the host name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
}

fields! {
    /// Changes to a VO.
    #[schemars(rename = "UpdateVo")]
    UpdateVoRequest {
        /// The host name by which clients and sites know the VO.
        host: String,
        /// The port by which clients and sites know the VO.
        port: u16,
        /// The VO's settings.
        settings: JsonObject<VoSettings>,
    }
}

/// Options for a certificate signing request to send to a CA.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "RequestCertificate")]
pub struct CreateCsrRequest {
    /// Whether to generate a new key, replacing any key that awaits its certificate. Otherwise the request is for the
    /// waiting key or, if there is none, for the current key.
    pub new_key: bool,
    /// The subject to request. Default: the subject of the current certificate, or the host name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subject: String,
}

/// A certificate issued by a CA, or taken from another server.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ImportCertificate")]
pub struct ImportCertificateRequest {
    /// The certificate with its CA chain, in PEM.
    pub certificate: String,
    /// The certificate's private key in PEM, if it is not one of the VO's keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Secret>,
}

/// A CA whose name has changed.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "MoveIssuer")]
pub struct MoveIssuerRequest {
    /// The CA's previous name, such as `CN=CA,C=IT` or `/C=IT/CN=CA`.
    pub from: String,
    /// The CA's new name.
    pub to: String,
}

endpoints! {
    /// Create a VO with a new key and a certificate signing request, or with a previous server's key and certificate.
    CREATE: Post "/v1/realms/{realm}/vos" [Required CreateVoRequest];
    /// List a realm's VOs.
    LIST: Get "/v1/realms/{realm}/vos" {"stale"};
    /// Show a VO with its signers and the details that sites need.
    SHOW: Get "/v1/realms/{realm}/vos/{vo}" {"stale"};
    /// Update a VO's settings.
    UPDATE: Patch "/v1/realms/{realm}/vos/{vo}" [Required UpdateVoRequest];
    /// Delete a VO with its keys. Its groups are kept.
    DELETE: Delete "/v1/realms/{realm}/vos/{vo}";
    /// Create a certificate signing request to send to a CA.
    CREATE_CSR: Post "/v1/realms/{realm}/vos/{vo}/request-certificate" [Optional CreateCsrRequest];
    /// Import a VO's certificate. If its subject or issuer differs, it is staged until the signer is switched.
    IMPORT: Post "/v1/realms/{realm}/vos/{vo}/certificate" [Required ImportCertificateRequest];
    /// Switch to the staged signer, or back to the previous one.
    SWITCH: Post "/v1/realms/{realm}/vos/{vo}/switch";
    /// List, in pages and with their certificates, the members of a VO, of one of its groups or of one of its roles.
    MEMBERS: Get "/v1/realms/{realm}/vos/{vo}/members" {"fqan" "count" "after"};
    /// Explain which of a user's groups appear in attribute certificates and tokens, and why.
    EXPLAIN: Get "/v1/realms/{realm}/users/{user}/voms";
    /// Update the CA name in the certificates of one page of users.
    MOVE_ISSUER: Post "/v1/realms/{realm}/certificates/move-issuer" [Required MoveIssuerRequest] {"count" "after"};
}

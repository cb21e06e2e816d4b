//! The service provider configuration (RFC 7643 §5, RFC 9865 §4).

use serde_json::{Value, json};

use super::Schema;
use super::attribute::Attribute;
use crate::limits::MAX_COUNT;

const SUPPORTED: [Attribute; 1] =
    [Attribute::boolean("supported", "Whether this feature is supported").read_only().required()];

const BULK: [Attribute; 3] = [
    Attribute::boolean("supported", "Whether this feature is supported").read_only().required(),
    Attribute::integer("maxOperations", "Maximum operations per bulk request").read_only().required(),
    Attribute::integer("maxPayloadSize", "Maximum size of a bulk request, in bytes").read_only().required(),
];

const FILTER: [Attribute; 2] = [
    Attribute::boolean("supported", "Whether this feature is supported").read_only().required(),
    Attribute::integer("maxResults", "Maximum resources per response").read_only().required(),
];

const PAGINATION: [Attribute; 5] = [
    Attribute::boolean("cursor", "Whether clients can page with a cursor").read_only().required(),
    Attribute::boolean("index", "Whether clients can page with startIndex").read_only().required(),
    Attribute::string("defaultPaginationMethod", "Pagination method used if the request specifies none")
        .read_only()
        .with_canonical_values(&["cursor", "index"]),
    Attribute::integer("defaultPageSize", "Page size used if the request omits count").read_only(),
    Attribute::integer("maxPageSize", "Largest allowed page size").read_only(),
];

const SCHEMES: [Attribute; 5] = [
    Attribute::string("type", "Scheme type").read_only().required().with_canonical_values(&[
        "oauth",
        "oauth2",
        "oauthbearertoken",
        "httpbasic",
        "httpdigest",
    ]),
    Attribute::string("name", "Scheme name").read_only().required(),
    Attribute::string("description", "Human-readable summary of the scheme").read_only().required(),
    Attribute::reference("specUri", &["external"], "Link to the scheme's specification").read_only(),
    Attribute::reference("documentationUri", &["external"], "Link to the scheme's documentation").read_only(),
];

/// The schema of the service provider configuration.
pub static SERVICE_PROVIDER_CONFIG: Schema = Schema {
    id: "urn:ietf:params:scim:schemas:core:2.0:ServiceProviderConfig",
    name: "ServiceProviderConfig",
    description: "SCIM features and limits of this server",
    attributes: &[
        Attribute::complex("patch", &SUPPORTED, "Support for PATCH requests").read_only().required(),
        Attribute::complex("bulk", &BULK, "Support and limits for bulk requests").read_only().required(),
        Attribute::complex("filter", &FILTER, "Support and limits for filters").read_only().required(),
        Attribute::complex("changePassword", &SUPPORTED, "Support for password changes").read_only().required(),
        Attribute::complex("sort", &SUPPORTED, "Support for sorting").read_only().required(),
        Attribute::complex("etag", &SUPPORTED, "Support for ETags").read_only().required(),
        Attribute::complex("pagination", &PAGINATION, "Pagination methods and page sizes (RFC 9865)").read_only(),
        Attribute::complex("authenticationSchemes", &SCHEMES, "Methods that clients can use to authenticate")
            .multi_valued()
            .read_only()
            .required(),
    ],
};

/// Builds the document served at `/ServiceProviderConfig`.
#[must_use]
pub fn service_provider_config(base: &str) -> Value {
    json!({
        "schemas": [SERVICE_PROVIDER_CONFIG.id],
        "patch": { "supported": true },
        "bulk": { "supported": false, "maxOperations": 0, "maxPayloadSize": 0 },
        "filter": { "supported": true, "maxResults": MAX_COUNT },
        "changePassword": { "supported": true },
        "sort": { "supported": true },
        "etag": { "supported": true },
        "pagination": {
            "cursor": true,
            "index": true,
            "defaultPaginationMethod": "index",
            "defaultPageSize": MAX_COUNT,
            "maxPageSize": MAX_COUNT,
        },
        "authenticationSchemes": [{
            "type": "oauthbearertoken",
            "name": "OAuth Bearer Token",
            "description": "An access token from this realm with scim:read or scim:write, in the Authorization header",
            "specUri": "https://www.rfc-editor.org/info/rfc6750",
        }],
        "meta": {
            "resourceType": "ServiceProviderConfig",
            "location": format!("{base}/ServiceProviderConfig"),
        },
    })
}

//! Parses a metadata document, and applies the checks that need no stored state.

use serde::Deserialize as _;
use serde_json::{Map, Value};

use super::error::TOO_LARGE;
use super::sources::{INVALID_URL, parse_url};
use crate::clients::client::registration::ClientMetadata;
use crate::clients::client::{AuthMethod, GrantType, InvalidClientError, uris};
use crate::ids::ClientId;
use crate::text;

/// Maximum size of a document, as the draft recommends.
pub const MAX_DOCUMENT_BYTES: usize = 5 * 1024;
const DOCUMENT: &str = "metadata_document";
const METHOD: &str = "token_endpoint_auth_method";
const METHODS: &str = "token_endpoint_auth_methods_supported";
const IGNORED: [&str; 4] = ["jwk", "logo_uri", "reuse_refresh_token", "software_statement"];
/// The error for a document without a name, unless an administrator has set one.
pub(super) const NAME_MISSING: InvalidClientError =
    invalid("client_name", "is required in a metadata document, as a string");

const fn invalid(field: &'static str, reason: &'static str) -> InvalidClientError {
    InvalidClientError { field, reason }
}

/// Returns the metadata in the document of the client `id`. One document serves all authorization servers, so
/// unsupported grant types, redirect URIs and members are left out instead of rejected.
pub(super) fn parse(id: &ClientId, body: &[u8]) -> Result<ClientMetadata, InvalidClientError> {
    parse_url(id.as_str()).ok_or(INVALID_URL)?;
    if body.len() > MAX_DOCUMENT_BYTES {
        return Err(TOO_LARGE);
    }
    // RFC 8259 §8.1 allows ignoring a byte order mark.
    let body = body.strip_prefix(b"\xef\xbb\xbf").unwrap_or(body);
    let mut object: Map<String, Value> =
        serde_json::from_slice(body).map_err(|_| invalid(DOCUMENT, "must be a JSON object"))?;
    object.retain(|name, value| !IGNORED.contains(&name.as_str()) && (name != "client_name" || value.is_string()));
    let document = Value::Object(object);
    let mut metadata =
        ClientMetadata::deserialize(&document).map_err(|_| invalid(DOCUMENT, "a member has the wrong JSON type"))?;
    if metadata.client_id.as_deref() != Some(id.as_str()) {
        return Err(invalid("client_id", "must be exactly the URL of the metadata document"));
    }
    let client_name =
        metadata.client_name.as_deref().map(|name| text::trim(name).to_owned()).filter(|name| !name.is_empty());
    if metadata.redirect_uris.as_ref().is_none_or(Vec::is_empty) {
        return Err(invalid("redirect_uris", "is required in a metadata document"));
    }
    // If no URI is supported, all stay, so that the client's validation explains what is wrong with them.
    if let Some(list) = metadata.redirect_uris.as_mut().filter(|list| list.iter().any(|uri| uris::is_redirect(uri))) {
        list.retain(|uri| uris::is_redirect(uri));
    }
    if let Some(list) = &mut metadata.post_logout_redirect_uris {
        list.retain(|uri| uris::is_redirect(uri));
    }
    let member = |name: &str| document.get(name).filter(|value| !value.is_null());
    if let Some(field) = ["client_secret", "client_secret_expires_at"].into_iter().find(|name| member(name).is_some()) {
        return Err(invalid(field, "must be omitted, because a metadata document is public"));
    }
    let has_keys = metadata.jwks.is_some() || metadata.jwks_uri.as_ref().is_some_and(|uri| !uri.is_empty());
    let method = select_auth_method(metadata.token_endpoint_auth_method.as_deref(), member(METHODS), has_keys)?;
    Ok(ClientMetadata {
        token_endpoint_auth_method: Some(method.name().to_owned()),
        grant_types: Some(select_grant_types(metadata.grant_types.as_deref())?),
        client_name,
        ..metadata
    })
}

/// Selects the `single` method if it is supported, or else the strongest usable one in the list.
fn select_auth_method(
    single: Option<&str>,
    list: Option<&Value>,
    has_keys: bool,
) -> Result<AuthMethod, InvalidClientError> {
    let declared = match list {
        Some(list) => Vec::<String>::deserialize(list).map_err(|_| invalid(METHODS, "must be a list of strings"))?,
        None => vec![single.unwrap_or("none").to_owned()],
    };
    let is_declared = |wanted: &str| declared.iter().any(|name| name == wanted);
    if single.is_some_and(|name| !is_declared(name)) {
        return Err(invalid(METHOD, "must be among token_endpoint_auth_methods_supported"));
    }
    if declared.iter().any(|name| name.starts_with("client_secret")) {
        return Err(invalid(METHOD, "must not use a shared secret: use none or private_key_jwt"));
    }
    let supported = if has_keys {
        [AuthMethod::PrivateKeyJwt, AuthMethod::None]
    } else {
        [AuthMethod::None, AuthMethod::PrivateKeyJwt]
    };
    let preferred = supported.into_iter().find(|method| single == Some(method.name()));
    let method = preferred.or_else(|| supported.into_iter().find(|method| is_declared(method.name())));
    method.ok_or(invalid(METHOD, "must be none or private_key_jwt"))
}

fn select_grant_types(declared: Option<&[String]>) -> Result<Vec<String>, InvalidClientError> {
    let code = GrantType::AuthorizationCode.name();
    let Some(declared) = declared else { return Ok(vec![code.to_owned()]) };
    if !declared.iter().any(|name| name == code) {
        return Err(invalid("grant_types", "must include authorization_code"));
    }
    let supported = [code, GrantType::RefreshToken.name()];
    Ok(declared.iter().filter(|name| supported.contains(&name.as_str())).cloned().collect())
}

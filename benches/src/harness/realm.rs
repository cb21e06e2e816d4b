//! Sets up a realm and its clients, and builds their requests as cheaply as possible.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::json;
use woad_tests::{AdminClient, Client, Realm};

use crate::load::RequestSpec;

/// The form for a token of the `wlcg` profile with one path scope, as data transfers request.
const TOKEN_FORM: &[u8] = b"grant_type=client_credentials&scope=storage.read%3A%2Fdata%2Frun3";
/// The scope that [`token_request`] requests.
pub(crate) const SCOPE: &str = "storage.read:/data/run3";

/// Percent-encodes text for a form or a query string.
pub(crate) fn url_encode(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}

/// Encodes pairs as a form.
pub(crate) fn encode_form<T: AsRef<str>>(pairs: &[(T, T)]) -> String {
    let pairs = pairs.iter().map(|(name, value)| format!("{}={}", name.as_ref(), url_encode(value.as_ref())));
    pairs.collect::<Vec<_>>().join("&")
}

/// Creates a realm that signs with `alg`.
pub(crate) async fn create_realm(admin: &AdminClient, id: &str, alg: &str) -> anyhow::Result<Realm> {
    let settings = json!({"access_token_alg": alg, "default_profile": "wlcg"});
    Realm::create(admin, id, &[format!("{id}.example.org")], settings).await
}

/// Registers a client that uses the client credentials grant and may introspect any token.
pub(crate) async fn register_machine_client(admin: &AdminClient, realm: &Realm) -> anyhow::Result<Client> {
    let client = json!({
        "client_name": "bench",
        "grant_types": ["client_credentials"],
        "scope": "wlcg storage.read:/ storage.create:/ compute.read",
        "allow_introspection": true,
    });
    realm.create_client_from(admin, &json!({ "client": client })).await
}

/// Returns a client's `Authorization` header value (`client_secret_basic`).
pub(crate) fn basic_auth_header(client: &Client) -> String {
    format!("Basic {}", BASE64_STANDARD.encode(format!("{}:{}", url_encode(&client.id), url_encode(&client.secret))))
}

/// Builds a token request for a client from [`register_machine_client`].
pub(crate) const fn token_request() -> RequestSpec {
    RequestSpec::post("/token", Bytes::from_static(TOKEN_FORM))
}

/// Builds a request that posts a token to this path.
pub(crate) fn request_with_token(path: &'static str, token: &str) -> RequestSpec {
    RequestSpec::post(path, Bytes::from(format!("token={token}")))
}

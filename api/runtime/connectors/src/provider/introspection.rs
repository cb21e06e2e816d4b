//! Introspects a token at the trusted provider that issued it (AARC-G052).

use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Read, Stored};
use serde::Deserialize;
use serde_json::{Map, Value};
use woad_http::Services;
use woad_identity::realm::Realms;
use woad_identity_sources::provider::accepts_issuer;
use woad_identity_sources::{Claims, Source, setting};

use crate::fault::Fault;
use crate::remote::Remote;

#[derive(Deserialize)]
struct Issued {
    iss: String,
}

/// A provider that introspects its own tokens, and its issuer as the token spells it.
pub struct Trusted {
    remote: Arc<Remote>,
    issuer: String,
    /// The current time, in seconds.
    now: u64,
}

/// Finds the provider at which to introspect a token that we did not issue. The token's unverified claims are used only
/// to choose the provider.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn trusted_for(
    services: &Services,
    read: &impl Read,
    realm: &Stored<Realms>,
    token: &str,
) -> Result<Option<Trusted>, Abort> {
    let claims = token.split('.').nth(1).and_then(|claims| BASE64_URL_SAFE_NO_PAD.decode(claims).ok());
    let issuer = claims.and_then(|claims| serde_json::from_slice::<Issued>(&claims).ok()).map(|issued| issued.iss);
    let Some(issuer) = issuer.filter(|issuer| issuer.trim_end_matches('/') != realm.row.issuer.trim_end_matches('/'))
    else {
        return Ok(None);
    };
    let asked = |source: &Source| source.is_on(setting::INTROSPECTION) && accepts_issuer(source, &issuer);
    let remote = Remote::enabled(services, read, &realm.key, asked)?.into_iter().next();
    Ok(remote.map(|remote| Trusted { remote, issuer, now: read.now().0 / 1000 }))
}

/// Returns the provider's introspection response for an active token, or `None` if the token is inactive or not meant
/// for `audience`.
///
/// # Errors
/// When the provider gives no usable response.
pub async fn introspect(
    trusted: Trusted,
    token: &str,
    audience: Option<&str>,
) -> Result<Option<Map<String, Value>>, Fault> {
    let Trusted { remote, issuer, now } = trusted;
    let answer = async {
        let metadata = remote.metadata().await?;
        if metadata.introspection_endpoint.is_empty() {
            return Err(Fault::Answer("the provider's discovery document has no introspection_endpoint".to_owned()));
        }
        remote.post((&metadata.introspection_endpoint, &metadata.token_endpoint), &[("token", token)], now).await
    };
    let mut said = answer.await.inspect_err(|fault| remote.failed("introspection", fault))?;
    let is_for =
        |audience: &str| Claims::of_json(&said).all("aud").unwrap_or_default().iter().any(|one| one == audience);
    let is_active = said.get("active") == Some(&Value::Bool(true)) && audience.is_none_or(is_for);
    remote.count("introspection", if is_active { "done" } else { "refused" });
    // Overwrite `iss`, so that no provider can pass its token off as ours or as another provider's.
    said.insert("iss".to_owned(), issuer.into());
    Ok(is_active.then_some(said))
}

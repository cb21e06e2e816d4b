//! Asking a trusted provider about one of its own tokens (AARC-G052).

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

/// A provider that is asked about its tokens, and its issuer as a token names it.
pub struct Trusted {
    remote: Arc<Remote>,
    issuer: String,
    /// In seconds.
    now: u64,
}

/// Whom to ask about a token that is not ours. What the token says of itself only decides that.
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

/// What the provider says of an active token; `None`: it is inactive, or not for `audience`.
///
/// # Errors
/// When the provider does not tell.
pub async fn introspect(
    trusted: Trusted,
    token: &str,
    audience: Option<&str>,
) -> Result<Option<Map<String, Value>>, Fault> {
    let Trusted { remote, issuer, now } = trusted;
    let answer = async {
        let metadata = remote.metadata().await?;
        if metadata.introspection_endpoint.is_empty() {
            return Err(Fault::Answer("its discovery document has no introspection_endpoint".to_owned()));
        }
        remote.post((&metadata.introspection_endpoint, &metadata.token_endpoint), &[("token", token)], now).await
    };
    let mut said = answer.await.inspect_err(|fault| remote.failed("introspection", fault))?;
    let is_for =
        |audience: &str| Claims::of_json(&said).all("aud").unwrap_or_default().iter().any(|one| one == audience);
    let is_active = said.get("active") == Some(&Value::Bool(true)) && audience.is_none_or(is_for);
    remote.count("introspection", if is_active { "done" } else { "refused" });
    // No provider can make its token pass for ours, or for another's.
    said.insert("iss".to_owned(), issuer.into());
    Ok(is_active.then_some(said))
}

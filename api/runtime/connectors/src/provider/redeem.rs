//! Exchanges a provider's authorization code for the user's upstream identity.

use http::StatusCode;
use serde_json::{Map, Value};
use woad_identity_sources::provider::{Departure, Metadata, TokenFault, Vouched, id_token};
use woad_identity_sources::{Claims, Kind};
use zeroize::Zeroizing;

use super::arrive::NotWelcome;
use crate::fault::Fault;
use crate::remote::{Https, Remote};

fn member<'a>(tokens: &'a Map<String, Value>, name: &str) -> Result<&'a str, Fault> {
    tokens
        .get(name)
        .and_then(Value::as_str)
        .ok_or_else(|| Fault::Answer(format!("the provider's response has no {name}")))
}

impl Remote {
    /// Fetches the userinfo claims with the access token. Returns `None` if the provider denies access.
    async fn userinfo(&self, url: &str, tokens: &Map<String, Value>) -> Result<Option<Map<String, Value>>, Fault> {
        let authorization = Zeroizing::new(format!("Bearer {}", member(tokens, "access_token")?));
        let answer = self.https(Https { url, authorization: &authorization, ..Https::default() }).await?;
        match (answer.status, serde_json::from_slice(&answer.body)) {
            (StatusCode::OK, Ok(claims)) => Ok(Some(claims)),
            (StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN, _) => Ok(None),
            (status, _) => Err(Fault::Answer(format!("{url} responded with {status} and no JSON claims"))),
        }
    }

    /// Redeems an authorization code. `now` is in seconds.
    pub(super) async fn redeem(
        &self,
        metadata: &Metadata,
        departure: &Departure,
        (code, redirect_uri): (&str, &str),
        now: u64,
    ) -> Result<Vouched, NotWelcome> {
        let (source, verifier, url) = (self.source(), departure.verifier(), metadata.token_endpoint.as_str());
        let form = [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", redirect_uri),
            ("code_verifier", &verifier),
        ];
        let tokens = self.post((url, url), &form, now).await?;
        if source.kind == Kind::OAuth2 {
            let vouched = self
                .userinfo(&metadata.userinfo_endpoint, &tokens)
                .await?
                .and_then(|claims| Vouched::of_claims(source, claims));
            return Ok(
                vouched.ok_or_else(|| Fault::Answer("userinfo_url does not return the claim that id_from names".to_owned()))?
            );
        }
        let token = member(&tokens, "id_token")?;
        let mut vouched = match self.kept_keys().map(|keys| id_token(source, departure, (token, &keys), now)) {
            // The provider may have rotated its keys.
            None | Some(Err(TokenFault::Signature)) => {
                id_token(source, departure, (token, &*self.keys(metadata).await?), now)?
            }
            Some(checked) => checked?,
        };
        let claims = Claims::of_json(&vouched.claims);
        let lacks = self.mapping.names().into_iter().any(|name| claims.all(name).is_none());
        if lacks
            && !metadata.userinfo_endpoint.is_empty()
            && let Some(userinfo) = self.userinfo(&metadata.userinfo_endpoint, &tokens).await?
        {
            vouched.add(userinfo)?;
        }
        Ok(vouched)
    }
}

//! The token response, and its line in the log of issued tokens.

use std::fmt;

use axum::response::Response;
use serde::Serialize;
use woad_http::middleware::AccessLogged;
use woad_http::{ClientCall, json_response};
use woad_identity::clients::client::GrantType;
use woad_identity::protocols::oauth::refresh::RefreshToken;
use woad_identity::tokens::keys::Signer;
use woad_identity::tokens::scope::{Scope, ScopeList};
use woad_identity::tokens::token::PreparedToken;

use super::redeem::LoggedSubject;

/// The target of the log line for an issued token.
const LOG_TARGET: &str = "woad::issued";
/// An upper bound on the size of a response's field names and short values.
const RESPONSE_OVERHEAD_BYTES: usize = 256;

/// The successful token response (RFC 6749 §5.1), with the fields in INDIGO's order.
#[derive(Serialize)]
struct TokenResponse<'a> {
    access_token: &'a str,
    token_type: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    refresh_token: Option<&'a str>,
    expires_in: u32,
    #[serde(skip_serializing_if = "String::is_empty")]
    scope: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    id_token: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    issued_token_type: Option<&'static str>,
}

/// Formats scopes as a JSON array. Like key IDs, they contain no character that JSON would escape.
struct JsonScopeList<'a>(&'a ScopeList);

impl fmt::Debug for JsonScopeList<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.0.iter().map(Scope::as_str)).finish()
    }
}

/// The tokens issued for one request.
pub(super) struct IssuedTokens<'a> {
    /// The grant type used.
    pub(super) grant_type: GrantType,
    /// The access token's claims.
    pub(super) prepared_token: &'a PreparedToken,
    /// The key that signed the access token.
    pub(super) signer: &'a Signer,
    pub(super) access_token: &'a str,
    /// The access token's subject, unless that is the client.
    pub(super) user: Option<&'a LoggedSubject<'a>>,
    pub(super) refresh_token: Option<&'a RefreshToken>,
    pub(super) id_token: Option<&'a str>,
    /// The type of the access token, in the response to a token exchange (RFC 8693 §2.2.1).
    pub(super) issued_token_type: Option<&'static str>,
}

impl IssuedTokens<'_> {
    /// Writes the log line and builds the response. The line has our own fields and those of INDIGO's event, except for
    /// the claims: they can hold more personal data than readers of logs need. It also has the fields of the request's
    /// line in the access log, which it replaces.
    pub(super) fn respond(&self, call: &ClientCall) -> Response {
        let client_id = call.credentials.client_id.as_str();
        let kid = self.signer.kid();
        let alg = self.signer.alg().name();
        tracing::info!(
            target: LOG_TARGET,
            category = "TOKEN",
            "@type" = "AccessTokenIssuedEvent",
            principal = client_id,
            "json.scopes" = ?JsonScopeList(&self.prepared_token.scopes),
            subject = self.user.and_then(|token_subject| token_subject.name).unwrap_or(client_id),
            "grantType" = self.grant_type.name(),
            "json.header" = %format_args!(r#"{{"kid":"{kid}","alg":"{alg}"}}"#),
            source = "token.issue",
            realm = %call.realm.key,
            client_id,
            sub = self.user.map_or(client_id, |token_subject| &token_subject.sub),
            username = self.user.and_then(|token_subject| token_subject.name),
            grant_type = self.grant_type.name(),
            scope = %self.prepared_token.scopes,
            jti = %self.prepared_token.jti,
            exp = self.prepared_token.exp,
            %kid,
            refresh_token = self.refresh_token.is_some(),
            id_token = self.id_token.is_some(),
            request_id = %call.context.id,
            route = "/token",
            method = %"POST",
            status = 200_u16,
            micros = u64::try_from(call.context.elapsed().as_micros()).unwrap_or(u64::MAX),
            peer = call.context.client_ip().map(tracing::field::display),
            "access token issued"
        );
        let body = TokenResponse {
            access_token: self.access_token,
            token_type: self.prepared_token.token_type,
            refresh_token: self.refresh_token.map(RefreshToken::reveal),
            expires_in: self.prepared_token.expires_in,
            scope: self.prepared_token.scopes.to_string(),
            id_token: self.id_token,
            issued_token_type: self.issued_token_type,
        };
        let texts = [Some(body.access_token), Some(&body.scope), body.refresh_token, body.id_token];
        let mut json =
            Vec::with_capacity(RESPONSE_OVERHEAD_BYTES + texts.into_iter().flatten().map(str::len).sum::<usize>());
        // Writing strings and numbers to a vector cannot fail.
        let _ = serde_json::to_writer(&mut json, &body);
        let mut response = json_response(json);
        if tracing::event_enabled!(target: LOG_TARGET, tracing::Level::INFO) {
            response.extensions_mut().insert(AccessLogged);
        }
        response
    }
}

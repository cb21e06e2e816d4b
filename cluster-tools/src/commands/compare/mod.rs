//! `woadctl compare`: sends the same read requests to the old server and to this one, and compares the responses. Each
//! server issues its own token for the same client.

mod diff;
mod requests;

use std::net::SocketAddr;
use std::path::PathBuf;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use clap::Args;
use reqwest::{Client, Url};
use serde_json::{Value, json};
use woad_admin_api::realm;
use zeroize::Zeroizing;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::external_http;
use crate::input;
use crate::table::{array_field, format_cell, sanitise_text};
use crate::units::pluralise;

#[derive(Args)]
pub(crate) struct CompareArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// Issuer URL of the old server.
    #[arg(long, value_name = "URL", value_parser = external_http::parse_url)]
    old: Url,
    /// Issuer URL of the new server. Default: the realm's issuer.
    #[arg(long, value_name = "URL", value_parser = external_http::parse_url)]
    new: Option<Url>,
    /// Address of a node to connect to, while the host name still resolves to the old server.
    #[arg(long, value_name = "IP:PORT")]
    new_at: Option<SocketAddr>,
    /// File with one path per line, or a web server's access log. Only GET requests to the APIs are sent.
    #[arg(long, value_name = "FILE")]
    requests: PathBuf,
    /// Client that exists on both servers, with the `client_credentials` grant type and the scopes to read.
    #[arg(long, value_name = "ID")]
    client_id: String,
    /// File with the client secret; - for standard input.
    #[arg(long, value_name = "FILE")]
    client_secret_file: PathBuf,
    /// Scopes to request.
    #[arg(long, value_name = "SCOPES", default_value = "scim:read iam:admin.read")]
    scope: String,
    /// PEM file with the CAs of both servers' certificates. Default: the system's trusted CAs.
    #[arg(long, value_name = "FILE")]
    server_ca_file: Option<PathBuf>,
}

/// One of the two servers that are compared.
struct ComparedServer {
    client: Client,
    issuer: Url,
    token: Zeroizing<String>,
}

impl ComparedServer {
    fn origin(&self) -> String {
        self.issuer.origin().ascii_serialization()
    }

    /// Returns the status and body of a response, without the server's own origin, which is expected to differ.
    fn normalise_response(&self, (status, body): (u16, Vec<u8>)) -> Value {
        let text = String::from_utf8_lossy(&body).replace("\\/", "/").replace(&self.origin(), "");
        json!({ "status": status, "body": serde_json::from_str::<Value>(&text).unwrap_or_else(|_| diff::fingerprint_body(&text)) })
    }

    /// Fetches an access token, and returns its scope and claims.
    async fn fetch_token(&mut self, args: &CompareArgs, secret: &str) -> Result<Value, CliError> {
        let discovery = format!("{}/.well-known/openid-configuration", self.issuer.as_str().trim_end_matches('/'));
        let (_, document) = external_http::send(self.client.get(&discovery), &self.issuer).await?;
        let url = serde_json::from_slice::<Value>(&document)
            .ok()
            .and_then(|metadata| Url::parse(metadata.get("token_endpoint")?.as_str()?).ok());
        let url = url.ok_or_else(|| CliError::Aborted(format!("{discovery} has no token endpoint")))?;
        let form = [("grant_type", "client_credentials"), ("scope", &args.scope)];
        // Use only the endpoint's path, so that the secret is sent to no other host.
        let request = self.client.post(self.origin() + url.path()).basic_auth(&args.client_id, Some(secret));
        let (status, body) = external_http::send(request.form(&form), &self.issuer).await?;
        let response: Value = serde_json::from_slice(&body).unwrap_or_default();
        let Some(token) = response.get("access_token").and_then(Value::as_str) else {
            return Err(CliError::Aborted(format!(
                "{} did not issue a token to {}: {status} {}",
                self.issuer,
                args.client_id,
                format_cell(&response, "error")
            )));
        };
        self.token = token.to_owned().into();
        let claims =
            token.split('.').nth(1).and_then(|claims| BASE64_URL_SAFE_NO_PAD.decode(claims).ok()).unwrap_or_default();
        Ok(json!({ "scope": response.get("scope"), "claims": self.normalise_response((status, claims)).get("body") }))
    }

    async fn get(&self, path: &str) -> Result<Value, CliError> {
        let request = self.client.get(self.origin() + path).bearer_auth(self.token.as_str());
        Ok(self.normalise_response(external_http::send(request, &self.issuer).await?))
    }
}

fn render_report(response: &Value) -> String {
    let text_field =
        |difference: &Value, name| sanitise_text(difference.get(name).and_then(Value::as_str).unwrap_or_default());
    let format_difference = |difference: &Value| {
        format!(
            "{} {}: {} on the old server, {} on the new one\n",
            text_field(difference, "request"),
            text_field(difference, "at"),
            text_field(difference, "old"),
            text_field(difference, "new")
        )
    };
    let sent = format_cell(response, "sent");
    let differing = format_cell(response, "differing");
    let skipped = format_cell(response, "skipped");
    let lines: String = array_field(response, "differences").iter().map(format_difference).collect();
    let denied = format_cell(response, "refused");
    format!(
        "{lines}{sent} requests sent, {differing} with different responses, {denied} denied by both \
         servers\n{} skipped: only API reads are sent\n",
        pluralise(skipped, "line")
    )
}

pub(crate) async fn run(operator: &OperatorContext, args: &CompareArgs) -> Result<(), CliError> {
    let (paths, skipped) = requests::read_paths(&args.requests)?;
    let secret = input::read_text(&args.client_secret_file)?;
    let issuer = match &args.new {
        Some(url) => url.clone(),
        None => external_http::parse_url(&format_cell(
            &operator.call(ApiCall::new(&realm::SHOW, &[&args.realm])).await?,
            "issuer",
        ))
        .map_err(CliError::Usage)?,
    };
    if issuer.origin() == args.old.origin() && args.new_at.is_none() {
        return Err(CliError::Usage(
            "both servers have the same URL: pass the IP address and port of a node with --new-at".to_owned(),
        ));
    }
    let ca_file = args.server_ca_file.as_deref();
    let client = external_http::build_client(ca_file, issuer.host_str().zip(args.new_at))?;
    let mut new = ComparedServer { client, issuer, token: Zeroizing::default() };
    let mut old = ComparedServer {
        client: external_http::build_client(ca_file, None)?,
        issuer: args.old.clone(),
        token: Zeroizing::default(),
    };
    let mut differences = diff::find_differences(
        "token",
        &old.fetch_token(args, secret.trim()).await?,
        &new.fetch_token(args, secret.trim()).await?,
    );
    let mut differing = usize::from(!differences.is_empty());
    let mut denied = 0;
    for path in &paths {
        let (mut old_response, mut new_response) = tokio::try_join!(old.get(path), new.get(path))?;
        // A token can expire while a long log is replayed.
        if [&old_response, &new_response].iter().any(|response| response.get("status") == Some(&json!(401))) {
            tokio::try_join!(old.fetch_token(args, secret.trim()), new.fetch_token(args, secret.trim()))?;
            (old_response, new_response) = tokio::try_join!(old.get(path), new.get(path))?;
        }
        // If both servers deny a request, the responses match but nothing was compared.
        let is_denied = |response: &Value| matches!(response.get("status").and_then(Value::as_u64), Some(401 | 403));
        denied += usize::from(is_denied(&old_response) && is_denied(&new_response));
        let request_differences = diff::find_differences(path, &old_response, &new_response);
        differing += usize::from(!request_differences.is_empty());
        differences.extend(request_differences);
    }
    operator.output.print(
        &json!({ "sent": paths.len() + 1, "skipped": skipped, "refused": denied, "differing": differing, "differences": differences }),
        render_report,
    )?;
    if differing == 0 { Ok(()) } else { Err(CliError::VerificationFailed("the servers' responses differ".to_owned())) }
}

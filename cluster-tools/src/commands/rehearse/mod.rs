//! `woadctl rehearse`: sends the same read requests to the old server and to this one, and compares the responses. Each
//! server issues its own token for the same client.

mod compare;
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

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::input;
use crate::table::{cell, list, printable};
use crate::web;

#[derive(Args)]
pub(crate) struct RehearseArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// Issuer URL of the old server.
    #[arg(long, value_name = "URL", value_parser = web::address)]
    old: Url,
    /// Issuer URL of the new server. Default: the realm's issuer.
    #[arg(long, value_name = "URL", value_parser = web::address)]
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
struct Server {
    client: Client,
    issuer: Url,
    token: Zeroizing<String>,
}

impl Server {
    fn origin(&self) -> String {
        self.issuer.origin().ascii_serialization()
    }

    /// Returns the status and body of a response, without the server's own origin, which is expected to differ.
    fn read(&self, (status, body): (u16, Vec<u8>)) -> Value {
        let text = String::from_utf8_lossy(&body).replace("\\/", "/").replace(&self.origin(), "");
        json!({ "status": status, "body": serde_json::from_str::<Value>(&text).unwrap_or_else(|_| compare::opaque(&text)) })
    }

    /// Fetches an access token, and returns its scope and claims.
    async fn sign_in(&mut self, args: &RehearseArgs, secret: &str) -> Result<Value, Failure> {
        let discovery = format!("{}/.well-known/openid-configuration", self.issuer.as_str().trim_end_matches('/'));
        let (_, document) = web::send(self.client.get(&discovery), &self.issuer).await?;
        let named = serde_json::from_slice::<Value>(&document)
            .ok()
            .and_then(|all| Url::parse(all.get("token_endpoint")?.as_str()?).ok());
        let named = named.ok_or_else(|| Failure::Stopped(format!("{discovery} has no token endpoint")))?;
        let form = [("grant_type", "client_credentials"), ("scope", &args.scope)];
        // Use only the endpoint's path, so that the secret is sent to no other host.
        let request = self.client.post(self.origin() + named.path()).basic_auth(&args.client_id, Some(secret));
        let (status, body) = web::send(request.form(&form), &self.issuer).await?;
        let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
        let Some(token) = answer.get("access_token").and_then(Value::as_str) else {
            return Err(Failure::Stopped(format!(
                "{} did not issue a token to {}: {status} {}",
                self.issuer,
                args.client_id,
                cell(&answer, "error")
            )));
        };
        self.token = token.to_owned().into();
        let claims =
            token.split('.').nth(1).and_then(|claims| BASE64_URL_SAFE_NO_PAD.decode(claims).ok()).unwrap_or_default();
        Ok(json!({ "scope": answer.get("scope"), "claims": self.read((status, claims)).get("body") }))
    }

    async fn get(&self, path: &str) -> Result<Value, Failure> {
        let request = self.client.get(self.origin() + path).bearer_auth(self.token.as_str());
        Ok(self.read(web::send(request, &self.issuer).await?))
    }
}

fn table(answer: &Value) -> String {
    let text = |one: &Value, name| printable(one.get(name).and_then(Value::as_str).unwrap_or_default());
    let line = |one: &Value| {
        format!("{} {}: {} on the old server, {} on the new one\n", text(one, "request"), text(one, "at"), text(one, "old"), text(one, "new"))
    };
    let (sent, differing, skipped) = (cell(answer, "sent"), cell(answer, "differing"), cell(answer, "skipped"));
    let lines: String = list(answer, "differences").iter().map(line).collect();
    let refused = cell(answer, "refused");
    format!(
        "{lines}{sent} requests sent, {differing} with different responses, {refused} denied by both \
         servers\n{skipped} lines are not API reads, and were not sent\n"
    )
}

pub(crate) async fn run(operator: &Operator, args: &RehearseArgs) -> Result<(), Failure> {
    let (paths, skipped) = requests::read(&args.requests)?;
    let secret = input::text(&args.client_secret_file)?;
    let issuer = match &args.new {
        Some(named) => named.clone(),
        None => web::address(&cell(&operator.call(Call::ask(&realm::SHOW, &[&args.realm])).await?, "issuer"))
            .map_err(Failure::Usage)?,
    };
    if issuer.origin() == args.old.origin() && args.new_at.is_none() {
        return Err(Failure::Usage("both servers have the same URL: pass the address of a node with --new-at".to_owned()));
    }
    let authorities = args.server_ca_file.as_deref();
    let client = web::client(authorities, issuer.host_str().zip(args.new_at))?;
    let mut new = Server { client, issuer, token: Zeroizing::default() };
    let mut old =
        Server { client: web::client(authorities, None)?, issuer: args.old.clone(), token: Zeroizing::default() };
    let mut differences = compare::differences(
        "token",
        &old.sign_in(args, secret.trim()).await?,
        &new.sign_in(args, secret.trim()).await?,
    );
    let (mut differing, mut refused) = (usize::from(!differences.is_empty()), 0);
    for path in &paths {
        let (mut there, mut here) = tokio::try_join!(old.get(path), new.get(path))?;
        // A token can expire while a long log is replayed.
        if [&there, &here].iter().any(|answer| answer.get("status") == Some(&json!(401))) {
            tokio::try_join!(old.sign_in(args, secret.trim()), new.sign_in(args, secret.trim()))?;
            (there, here) = tokio::try_join!(old.get(path), new.get(path))?;
        }
        // If both servers deny a request, the responses match but nothing was compared.
        let is_refusal = |answer: &Value| matches!(answer.get("status").and_then(Value::as_u64), Some(401 | 403));
        refused += usize::from(is_refusal(&there) && is_refusal(&here));
        let found = compare::differences(path, &there, &here);
        differing += usize::from(!found.is_empty());
        differences.extend(found);
    }
    operator.output.show(
        &json!({ "sent": paths.len() + 1, "skipped": skipped, "refused": refused, "differing": differing, "differences": differences }),
        table,
    )?;
    if differing == 0 { Ok(()) } else { Err(Failure::Disagreement("the servers' responses differ".to_owned())) }
}

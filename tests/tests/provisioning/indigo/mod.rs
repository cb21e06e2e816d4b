//! Replays the requests of programs that were written for INDIGO IAM. The expectations come from INDIGO IAM's source:
//! each one names the Java class that defines it, relative to `it/infn/mw/iam`.

mod at_once;
mod dashboard;
mod importer;
mod somebody;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use http::header::CONTENT_TYPE;
use serde_json::{Value, json};
use woad_tests::{Answer, Cluster, Endpoint, Realm};

const SCOPES: &str = "scim:read scim:write iam:admin.read iam:admin.write";
const PERSON: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
const GROUP: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";

struct World {
    cluster: Cluster,
    realm: Realm,
    leader: usize,
}

enum Sends {
    Nothing,
    Json(Value),
    Scim(Value),
    /// URL-encoded form fields.
    Form(&'static str),
    /// Form fields, sent as `multipart/form-data`.
    Multipart(&'static [(&'static str, &'static str)]),
}

/// An API client with an access token, connected to one node.
struct Program {
    at: Endpoint,
    token: String,
}

impl World {
    async fn new() -> Result<Self> {
        let cluster = Cluster::three().await?;
        let leader = cluster.leader(&[0, 1, 2]).await?;
        let realm = cluster.realm(leader, json!({ "scim_include": "authorities" })).await?;
        Ok(Self { cluster, realm, leader })
    }

    fn follower(&self) -> Result<&Endpoint> {
        Ok(&self.cluster.node((self.leader + 1) % 3)?.https)
    }

    /// Registers a new OAuth client and returns an API client for it, connected to a follower.
    async fn program(&self, id: &str) -> Result<Program> {
        let body = json!({ "client_id": id, "client": {
            "client_name": id, "grant_types": ["client_credentials"], "scope": SCOPES,
        }});
        let client = self.realm.client_of(&self.cluster.node(self.leader)?.admin, &body).await?;
        self.cluster.secret(&client.secret);
        let at = self.follower()?.clone();
        let answer = at.ask_token(&client, SCOPES).await?.expect(200)?.json()?;
        let token = answer["access_token"].as_str().context("no token")?.to_owned();
        self.cluster.secret(&token);
        Ok(Program { at, token })
    }
}

impl Program {
    async fn send(&self, method: &str, path: &str, body: Sends) -> Result<Answer> {
        let request = self.at.request(Method::from_bytes(method.as_bytes())?, path).bearer_auth(&self.token);
        let request = match body {
            Sends::Nothing => request,
            Sends::Json(body) => request.header(CONTENT_TYPE, "application/json;charset=utf-8").body(body.to_string()),
            Sends::Scim(body) => request.header(CONTENT_TYPE, "application/scim+json").body(body.to_string()),
            Sends::Form(body) => request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(body),
            Sends::Multipart(fields) => {
                let part = |(name, value): &(&str, &str)| {
                    format!("--part\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
                };
                let body = fields.iter().map(part).collect::<String>() + "--part--\r\n";
                request.header(CONTENT_TYPE, "multipart/form-data; boundary=part").body(body)
            }
        };
        self.at.send(request).await
    }

    /// Sends a request and asserts the status that the INDIGO IAM class `class` specifies. Returns the response body,
    /// or null if it is empty.
    async fn call(&self, (class, status): (&str, u16), method: &str, path: &str, body: Sends) -> Result<Value> {
        let answer = self.send(method, path, body).await?;
        let told = || format!("{method} {path}: {} {}; {class} says {status}", answer.status, answer.body);
        ensure!(answer.status == status, told());
        if answer.body.is_empty() { Ok(Value::Null) } else { answer.json().with_context(told) }
    }

    async fn get(&self, class: &str, path: &str) -> Result<Value> {
        self.call((class, 200), "GET", path, Sends::Nothing).await
    }
}

fn patch(operation: &Value) -> Sends {
    let schema = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
    Sends::Scim(json!({ "schemas": [schema], "operations": [operation] }))
}

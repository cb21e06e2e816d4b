//! Replays the requests of programs that were written for INDIGO IAM. The expectations come from INDIGO IAM's source:
//! each one names the Java class that defines it, relative to `it/infn/mw/iam`.

mod concurrent_creates;
mod dashboard;
mod dashboard_user;
mod voms_importer;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use http::header::CONTENT_TYPE;
use serde_json::{Value, json};
use woad_tests::{Cluster, HttpResponse, HttpsEndpoint, Realm};

const SCOPES: &str = "scim:read scim:write iam:admin.read iam:admin.write";
const USER_SCHEMA: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
const GROUP_SCHEMA: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";

struct Fixture {
    cluster: Cluster,
    realm: Realm,
    leader: usize,
}

enum RequestBody {
    Empty,
    Json(Value),
    Scim(Value),
    /// URL-encoded form fields.
    Form(&'static str),
    /// Form fields, sent as `multipart/form-data`.
    Multipart(&'static [(&'static str, &'static str)]),
}

/// An API client with an access token, connected to one node.
struct ApiClient {
    endpoint: HttpsEndpoint,
    token: String,
}

impl Fixture {
    async fn new() -> Result<Self> {
        let cluster = Cluster::start_three_nodes().await?;
        let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
        let realm = cluster.create_realm(leader, json!({ "scim_include": "authorities" })).await?;
        Ok(Self { cluster, realm, leader })
    }

    fn follower(&self) -> Result<&HttpsEndpoint> {
        Ok(&self.cluster.node((self.leader + 1) % 3)?.https)
    }

    /// Registers a new OAuth client and returns an API client for it, connected to a follower.
    async fn create_api_client(&self, id: &str) -> Result<ApiClient> {
        let body = json!({ "client_id": id, "client": {
            "client_name": id, "grant_types": ["client_credentials"], "scope": SCOPES,
        }});
        let client = self.realm.create_client_from(&self.cluster.node(self.leader)?.admin, &body).await?;
        self.cluster.register_secret(&client.secret);
        let endpoint = self.follower()?.clone();
        let response = endpoint.request_token(&client, SCOPES).await?.expect_status(200)?.json()?;
        let token = response["access_token"].as_str().context("no token")?.to_owned();
        self.cluster.register_secret(&token);
        Ok(ApiClient { endpoint, token })
    }
}

impl ApiClient {
    async fn send(&self, method: &str, path: &str, body: RequestBody) -> Result<HttpResponse> {
        let request = self.endpoint.request(Method::from_bytes(method.as_bytes())?, path).bearer_auth(&self.token);
        let request = match body {
            RequestBody::Empty => request,
            RequestBody::Json(body) => {
                request.header(CONTENT_TYPE, "application/json;charset=utf-8").body(body.to_string())
            }
            RequestBody::Scim(body) => request.header(CONTENT_TYPE, "application/scim+json").body(body.to_string()),
            RequestBody::Form(body) => request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(body),
            RequestBody::Multipart(fields) => {
                let format_part = |(name, value): &(&str, &str)| {
                    format!("--part\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
                };
                let body = fields.iter().map(format_part).collect::<String>() + "--part--\r\n";
                request.header(CONTENT_TYPE, "multipart/form-data; boundary=part").body(body)
            }
        };
        self.endpoint.send(request).await
    }

    /// Sends a request and asserts the status that the INDIGO IAM class `class` specifies. Returns the response body,
    /// or null if it is empty.
    async fn call(&self, class: &str, status: u16, method: &str, path: &str, body: RequestBody) -> Result<Value> {
        let response = self.send(method, path, body).await?;
        let describe = || format!("{method} {path}: {} {}; {class} says {status}", response.status, response.body);
        ensure!(response.status == status, describe());
        if response.body.is_empty() { Ok(Value::Null) } else { response.json().with_context(describe) }
    }

    async fn get(&self, class: &str, path: &str) -> Result<Value> {
        self.call(class, 200, "GET", path, RequestBody::Empty).await
    }
}

fn patch_body(operation: &Value) -> RequestBody {
    let schema = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
    RequestBody::Scim(json!({ "schemas": [schema], "operations": [operation] }))
}

//! Test helpers: the client `wiki` behind a proxy, and the steps of a sign-in.

use serde_json::{Value, json};
use woad_identity::ClientId;
use woad_identity::clients::client::NewClient;

use crate::testing::{Fixture, TestResponse};

pub(super) const ORIGIN: &str = "https://wiki.example";

/// Returns the name and value of the cookie that a response sets.
pub(super) fn cookie_from(response: &TestResponse) -> String {
    response.header("set-cookie").split(';').next().unwrap().to_owned()
}

impl Fixture {
    pub(super) fn with_proxy() -> Self {
        let fixture = Self::with_user();
        fixture.create_proxy_client("wiki");
        fixture
    }

    pub(super) fn create_proxy_client(&self, id: &str) {
        let fields = json!({
            "client_name": id,
            "grant_types": ["authorization_code"],
            "token_endpoint_auth_method": "none",
            "scope": "openid profile email groups",
            "approved_for_everybody": true,
            "forward_auth_origins": [ORIGIN, "https://docs.example"],
        });
        let fields = serde_json::from_value(fields).unwrap();
        self.insert_client(
            "vo",
            &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false },
        );
    }

    pub(super) fn patch_wiki(&self, fields: Value) {
        self.patch_client("wiki", &serde_json::from_value(fields).unwrap());
    }

    /// Requests a check as nginx does for a page navigation.
    pub(super) async fn check_url(&self, client: &str, url: &str, headers: &[(&str, &str)]) -> TestResponse {
        let mut all = vec![("x-original-url", url), ("x-original-method", "GET"), ("accept", "text/html")];
        all.extend_from_slice(headers);
        self.call("GET", &format!("/forward-auth/nginx/{client}"), &all, "").await
    }

    pub(super) async fn check_wiki(&self, cookie: &str) -> TestResponse {
        self.check_url("wiki", "https://wiki.example/", &[("cookie", cookie)]).await
    }

    /// Follows a check's redirect in a session, with `extra` appended to its query.
    pub(super) async fn follow_check(&self, check: &TestResponse, session: &str, extra: &str) -> TestResponse {
        let query = check.header("location").strip_prefix("https://iam.example.org/authorize?").unwrap();
        self.authorize(&format!("{query}{extra}"), Some(session)).await
    }

    pub(super) async fn open_callback(&self, url: &str, cookies: &str) -> TestResponse {
        self.call("GET", url.strip_prefix(ORIGIN).unwrap(), &[("cookie", cookies)], "").await
    }

    /// Signs in to the wiki in a session, and returns the wiki's cookie. Its admission is then cached, so every test that
    /// goes on to revoke it also shows that the cache does not delay the revocation.
    pub(super) async fn enter_wiki(&self, session: &str) -> String {
        let check = self.check_wiki("").await;
        let authorized = self.follow_check(&check, session, "").await;
        let cookie = cookie_from(&self.open_callback(authorized.location(), &cookie_from(&check)).await);
        assert_eq!(self.repeat(async || self.check_wiki(&cookie).await).await.status, 200);
        cookie
    }
}

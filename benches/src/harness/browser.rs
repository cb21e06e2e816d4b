//! A user's browser at one node. Its connection is as cheap as the load generator's, because they share CPUs.

use std::net::{Ipv4Addr, SocketAddr};

use bytes::Bytes;
use http::header::{CONTENT_TYPE, COOKIE, HOST};
use http::{Method, Request, request};
use woad_tests::{BrowserTransport, HtmlForm, HttpResponse, Node, Realm, TestUser};

use super::http::HttpConnection;
use super::realm::encode_form;

pub(crate) type Browser = woad_tests::Browser<KeepAliveTransport>;

/// A keep-alive connection with its own source address.
pub(crate) struct KeepAliveTransport {
    server_address: SocketAddr,
    source_ip: Ipv4Addr,
    host: String,
    /// `None` while disconnected.
    connection: Option<HttpConnection>,
}

impl KeepAliveTransport {
    /// Closes the connection until it is next used, so that thousands of users do not hold thousands of connections.
    pub(crate) fn disconnect(&mut self) {
        self.connection = None;
    }

    /// Sends a request, optionally with a form. Reconnects if the connection was closed, by us or by the node's idle
    /// timeout.
    pub(crate) async fn send(
        &mut self,
        request: request::Builder,
        form: Option<String>,
    ) -> anyhow::Result<HttpResponse> {
        let mut request = request.header(HOST, &self.host);
        if form.is_some() {
            request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        let request = request.body(Bytes::from(form.unwrap_or_default()).into())?;
        let open = match self.connection.take().filter(|open| !open.is_closed()) {
            Some(open) => open,
            None => HttpConnection::open(self.source_ip, self.server_address, None).await?,
        };
        let (head, body) = self.connection.insert(open).send(request).await?.into_parts();
        let body = String::from_utf8_lossy(&body).into_owned();
        Ok(HttpResponse { status: head.status.as_u16(), headers: head.headers, body })
    }
}

impl BrowserTransport for KeepAliveTransport {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        fields: Option<&[(String, String)]>,
    ) -> anyhow::Result<HttpResponse> {
        let mut request = Request::builder().method(method).uri(path);
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies);
        }
        self.send(request, fields.map(encode_form)).await
    }
}

/// Opens a browser that connects to this node from this address.
pub(crate) fn open_browser(node: &Node, from: Ipv4Addr, realm: &Realm) -> Browser {
    let transport = KeepAliveTransport {
        server_address: node.https_address,
        source_ip: from,
        host: realm.host().to_owned(),
        connection: None,
    };
    Browser::with_transport(transport, &realm.issuer)
}

/// Returns the filled-in login form. Its CSRF token is valid for any user, as long as this browser's cookies are sent
/// with it.
pub(crate) async fn fill_login_form(browser: &mut Browser, user: &TestUser) -> anyhow::Result<HtmlForm> {
    let form = browser.open("/login").await?.form("password")?;
    Ok(form.with("username", &user.user_name).with("password", &user.password))
}

/// Signs a user in.
pub(crate) async fn sign_in(browser: &mut Browser, user: &TestUser) -> anyhow::Result<()> {
    let form = fill_login_form(browser, user).await?;
    browser.fetch(Method::POST, &form.action, Some(&form.fields)).await?.expect_status(303).map(drop)
}

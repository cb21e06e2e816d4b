//! A browser without JavaScript. It keeps cookies, follows redirects, submits forms, and sends each request to the next
//! node.

use std::collections::BTreeMap;
use std::slice;

use anyhow::{Context as _, Result, bail, ensure};
use http::Method;
use http::header::SET_COOKIE;

use crate::endpoint::HttpsEndpoint;
use crate::html::{HtmlForm, parse_forms};
use crate::response::HttpResponse;
use crate::transport::{BrowserTransport, RoundRobinTransport};

/// The maximum number of redirects in one navigation. A real flow has four.
const MAX_REDIRECTS: usize = 12;

/// The result of a navigation.
#[derive(Clone, Debug)]
pub enum BrowserPage {
    /// A page rendered by the provider.
    Rendered {
        /// The path and query of the page.
        path: String,
        /// The response that contains the page.
        response: HttpResponse,
    },
    /// A redirect away from the provider, to this URL.
    ExternalRedirect(String),
}

impl BrowserPage {
    /// Returns the response of a rendered page.
    ///
    /// # Errors
    /// When the browser was redirected away from the provider.
    pub fn response(&self) -> Result<&HttpResponse> {
        match self {
            Self::Rendered { response, .. } => Ok(response),
            Self::ExternalRedirect(url) => bail!("expected a page, but was redirected to {url}"),
        }
    }

    /// Returns the external URL that the browser was redirected to.
    ///
    /// # Errors
    /// When a page was rendered instead.
    pub fn redirect_url(&self) -> Result<&str> {
        match self {
            Self::ExternalRedirect(url) => Ok(url),
            Self::Rendered { path, response } => {
                bail!("expected a redirect, but got the page {path}: {} {}", response.status, response.body)
            }
        }
    }

    /// Returns a query parameter of the external redirect URL, or an empty string if there is none.
    #[must_use]
    pub fn parameter(&self, name: &str) -> String {
        let Self::ExternalRedirect(url) = self else { return String::new() };
        let Ok(url) = reqwest::Url::parse(url) else { return String::new() };
        let value = url.query_pairs().find(|(key, _)| key == name).map(|(_, value)| value.into_owned());
        value.unwrap_or_default()
    }

    /// Finds the POST form that has the given input. An empty action is replaced by the page's path.
    ///
    /// # Errors
    /// When the page has no such form.
    pub fn form(&self, input: &str) -> Result<HtmlForm> {
        let Self::Rendered { path, response } = self else { bail!("expected a form, but was redirected: {self:?}") };
        let mut form = parse_forms(&response.body)
            .into_iter()
            .find(|form| form.has_field(input))
            .with_context(|| format!("no form with {input}: {path}: {} {}", response.status, response.body))?;
        if form.action.is_empty() {
            form.action.clone_from(path);
        }
        Ok(form)
    }

    /// Returns the consent form as it is submitted to approve the request: without `abort`, the button that denies it.
    ///
    /// # Errors
    /// When the page has no consent form.
    pub fn consent_form(&self) -> Result<HtmlForm> {
        Ok(self.form("abort")?.without("abort"))
    }

    /// Returns whether this is a rendered page whose form has the given input.
    #[must_use]
    pub fn has_input(&self, input: &str) -> bool {
        matches!(self, Self::Rendered { .. }) && self.form(input).is_ok()
    }
}

/// A browser with its cookies.
#[derive(Clone, Debug)]
pub struct Browser<T = RoundRobinTransport> {
    /// The transport that carries requests to the provider.
    pub transport: T,
    issuer: String,
    cookies: BTreeMap<String, String>,
}

impl Browser {
    /// Creates a browser that sends its requests for `issuer` (an origin) to these nodes in round-robin order.
    #[must_use]
    pub fn new(nodes: &[HttpsEndpoint], issuer: &str) -> Self {
        Self::with_transport(RoundRobinTransport::new(nodes), issuer)
    }

    /// Returns a copy of this browser, including its cookies, that uses other nodes.
    #[must_use]
    pub fn with_nodes(&self, nodes: &[HttpsEndpoint]) -> Self {
        Self { transport: self.transport.with_nodes(nodes), ..self.clone() }
    }

    /// Creates a browser that sends all requests to one node.
    #[must_use]
    pub fn for_node(node: &HttpsEndpoint, issuer: &str) -> Self {
        Self::new(slice::from_ref(node), issuer)
    }
}

impl<T: BrowserTransport> Browser<T> {
    /// Creates a browser that reaches `issuer` (an origin) through a custom transport.
    #[must_use]
    pub fn with_transport(transport: T, issuer: &str) -> Self {
        Self { transport, issuer: issuer.to_owned(), cookies: BTreeMap::new() }
    }

    /// Returns the value of a cookie, or an empty string if it is not set.
    #[must_use]
    pub fn cookie(&self, name: &str) -> &str {
        self.cookies.get(name).map_or("", String::as_str)
    }

    /// Returns all cookies as the value of a `Cookie` header.
    #[must_use]
    pub fn cookie_header(&self) -> String {
        let pairs: Vec<String> = self.cookies.iter().map(|(name, value)| format!("{name}={value}")).collect();
        pairs.join("; ")
    }

    /// Sets a cookie, or removes it if the value is empty.
    pub fn set_cookie(&mut self, name: &str, value: &str) {
        if value.is_empty() {
            self.cookies.remove(name);
        } else {
            self.cookies.insert(name.to_owned(), value.to_owned());
        }
    }

    /// Sends one request without following redirects. Cookies are sent and stored.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn fetch(
        &mut self,
        method: Method,
        path: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<HttpResponse> {
        let response = self.transport.exchange(method, path, &self.cookie_header(), form).await?;
        let set_cookies: Vec<String> = response
            .headers
            .get_all(SET_COOKIE)
            .iter()
            .filter_map(|header| Some(header.to_str().ok()?.to_owned()))
            .collect();
        for cookie in set_cookies {
            let mut parts = cookie.split(';');
            let Some((name, value)) = parts.next().and_then(|pair| pair.split_once('=')) else { continue };
            let is_expired = parts.any(|part| part.trim().eq_ignore_ascii_case("max-age=0"));
            self.set_cookie(name.trim(), if is_expired { "" } else { value.trim() });
        }
        Ok(response)
    }

    async fn follow_redirects(
        &mut self,
        mut method: Method,
        path: &str,
        mut form: Option<&[(String, String)]>,
    ) -> Result<BrowserPage> {
        let mut path = path.to_owned();
        for _ in 0..MAX_REDIRECTS {
            let response = self.fetch(method, &path, form).await?;
            if !matches!(response.status, 301 | 302 | 303 | 307 | 308) {
                return Ok(BrowserPage::Rendered { path, response });
            }
            ensure!(
                response.status == 303 || form.is_none(),
                "a form submission was redirected with {} instead of 303",
                response.status
            );
            let location = response.header("location").to_owned();
            path = match location.strip_prefix(&self.issuer) {
                Some(rest) if rest.is_empty() || rest.starts_with(['/', '?']) => {
                    format!("/{}", rest.trim_start_matches('/'))
                }
                _ if location.starts_with('/') && !location.starts_with("//") => location,
                _ => return Ok(BrowserPage::ExternalRedirect(location)),
            };
            method = Method::GET;
            form = None;
        }
        bail!("more than {MAX_REDIRECTS} redirects, the last to {path}")
    }

    /// Opens a path at the provider and follows redirects.
    ///
    /// # Errors
    /// When no response arrives, or there are too many redirects.
    pub async fn open(&mut self, path: &str) -> Result<BrowserPage> {
        self.follow_redirects(Method::GET, path, None).await
    }

    /// Submits a form unchanged and follows redirects.
    ///
    /// # Errors
    /// When no response arrives, or there are too many redirects.
    pub async fn submit(&mut self, form: &HtmlForm) -> Result<BrowserPage> {
        let action = form.action.strip_prefix(&self.issuer).unwrap_or(&form.action);
        self.follow_redirects(Method::POST, action, Some(&form.fields)).await
    }

    /// Fills in and submits the login form. Any other page is returned unchanged.
    ///
    /// # Errors
    /// Same as [`Self::submit`].
    pub async fn log_in(&mut self, page: BrowserPage, user_name: &str, password: &str) -> Result<BrowserPage> {
        if !page.has_input("password") {
            return Ok(page);
        }
        // `find` is the form's other button, which continues with an organisation.
        let form = page.form("password")?.without("find").with("username", user_name).with("password", password);
        self.submit(&form).await
    }

    /// Approves the consent form. Any other page is returned unchanged.
    ///
    /// # Errors
    /// Same as [`Self::submit`].
    pub async fn approve_consent(&mut self, page: BrowserPage) -> Result<BrowserPage> {
        if !page.has_input("abort") {
            return Ok(page);
        }
        self.submit(&page.consent_form()?).await
    }
}

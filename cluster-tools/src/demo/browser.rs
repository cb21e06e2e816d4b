//! A browser without scripts: follows redirects, fills in forms, keeps cookies.

use reqwest::header::{COOKIE, LOCATION, SET_COOKIE};
use reqwest::{Method, StatusCode, Url};

use super::error::DemoError;
use super::html::find_post_form;
use super::node::DemoNode;
use super::oauth::format_error_chain;
use super::users::DemoUser;

/// Maximum number of redirects and forms in one sign-in. A normal sign-in takes six.
const MAX_STEPS: usize = 15;
/// The name of these requests in errors.
const REQUEST_LABEL: &str = "browser sign-in";
/// The name of the button that denies consent, which is never submitted.
const DENY_BUTTON: &str = "abort";

/// A browser session with one node.
pub(super) struct Browser<'a> {
    node: &'a DemoNode,
    user: &'a DemoUser,
    cookies: Vec<(String, String)>,
    /// The requests made so far, for the demo's output.
    pub(super) visited: Vec<String>,
}

impl<'a> Browser<'a> {
    /// Creates a browser for a user at a node.
    pub(super) fn new(node: &'a DemoNode, user: &'a DemoUser) -> Self {
        Self { node, user, cookies: Vec::new(), visited: Vec::new() }
    }

    fn unexpected_response(&self, detail: impl Into<String>) -> DemoError {
        DemoError::UnexpectedResponse { number: self.node.number, request: REQUEST_LABEL, detail: detail.into() }
    }

    /// Follows redirects from a URL, signing in and giving consent, until a redirect points to `target_prefix`. Returns
    /// that redirect's URL without following it.
    pub(super) async fn navigate_until(&mut self, start: Url, target_prefix: &str) -> Result<Url, DemoError> {
        let mut url = start;
        let mut form: Option<Vec<(String, String)>> = None;
        for _ in 0..MAX_STEPS {
            self.visited.push(format!("{} {}", if form.is_some() { "POST" } else { "GET" }, url.path()));
            let (status, location, page) = self.send(&url, form.take()).await?;
            if let Some(location) = location.filter(|_| status.is_redirection()) {
                url = url
                    .join(&location)
                    .map_err(|_| self.unexpected_response("the redirect target is not a valid URL"))?;
                if url.as_str().starts_with(target_prefix) {
                    return Ok(url);
                }
                continue;
            }
            let parsed_form = find_post_form(&page).filter(|_| status == StatusCode::OK);
            let parsed_form = parsed_form
                .ok_or_else(|| self.unexpected_response(format!("{status} at {} without a form", url.path())))?;
            url = url
                .join(&parsed_form.action)
                .map_err(|_| self.unexpected_response("the form action is not a valid URL"))?;
            form = Some(self.fill_form(parsed_form.fields));
        }
        Err(self.unexpected_response(format!("not finished after {MAX_STEPS} pages: {}", self.visited.join(", "))))
    }

    /// Opens a page, which must be shown without a redirect or an error.
    pub(super) async fn open(&mut self, url: &Url) -> Result<(), DemoError> {
        self.visited.push(format!("GET {}", url.path()));
        let (status, ..) = self.send(url, None).await?;
        if status == StatusCode::OK {
            Ok(())
        } else {
            Err(self.unexpected_response(format!("{status} at {}", url.path())))
        }
    }

    /// Opens a page, and submits the first form of its main content with one more field. The form must be accepted.
    pub(super) async fn submit(&mut self, url: &Url, name: &str, value: &str) -> Result<(), DemoError> {
        let (_, _, page) = self.send(url, None).await?;
        let form = page.split_once("<main").and_then(|(_, main)| find_post_form(main));
        let mut form = form.ok_or_else(|| self.unexpected_response(format!("no form at {}", url.path())))?;
        form.fields.push((name.to_owned(), value.to_owned()));
        let action =
            url.join(&form.action).map_err(|_| self.unexpected_response("the form action is not a valid URL"))?;
        let (status, ..) = self.send(&action, Some(form.fields)).await?;
        if status.is_redirection() {
            Ok(())
        } else {
            Err(self.unexpected_response(format!("{status} at {}", action.path())))
        }
    }

    fn fill_form(&self, fields: Vec<(String, String)>) -> Vec<(String, String)> {
        let fields = fields.into_iter().filter(|(name, _)| name != DENY_BUTTON);
        let fill_field = |name: &str, value: String| match name {
            "username" => self.user.name.clone(),
            "password" => self.user.password.clone(),
            _ => value,
        };
        fields.map(|(name, default_value)| (name.clone(), fill_field(&name, default_value))).collect()
    }

    async fn send(
        &mut self,
        url: &Url,
        form: Option<Vec<(String, String)>>,
    ) -> Result<(StatusCode, Option<String>, String), DemoError> {
        // Another origin must never receive this node's cookies or a user's password.
        if url.origin() != Url::parse(&self.node.url).map_err(|_| self.unexpected_response("invalid URL"))?.origin() {
            return Err(self.unexpected_response(format!(
                "the page leads to another origin, {}",
                url.origin().ascii_serialization()
            )));
        }
        let method = if form.is_some() { Method::POST } else { Method::GET };
        let mut request = self.node.client.request(method, url.clone());
        let cookies: Vec<String> = self.cookies.iter().map(|(name, value)| format!("{name}={value}")).collect();
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies.join("; "));
        }
        if let Some(form) = &form {
            request = request.form(form);
        }
        let request_error = |error: &reqwest::Error| DemoError::NoResponse {
            number: self.node.number,
            request: REQUEST_LABEL,
            reason: format_error_chain(error),
        };
        let response = request.send().await.map_err(|error| request_error(&error))?;
        let status = response.status();
        let header_text = |value: &reqwest::header::HeaderValue| value.to_str().unwrap_or_default().to_owned();
        let location = response.headers().get(LOCATION).map(header_text);
        let set_cookies: Vec<String> = response.headers().get_all(SET_COOKIE).iter().map(header_text).collect();
        let page = response.text().await.map_err(|error| request_error(&error))?;
        for cookie in set_cookies {
            self.store_cookie(&cookie);
        }
        Ok((status, location, page))
    }

    fn store_cookie(&mut self, cookie: &str) {
        let mut parts = cookie.split(';').map(str::trim);
        let Some((name, value)) = parts.next().and_then(|pair| pair.split_once('=')) else { return };
        self.cookies.retain(|(existing, _)| existing != name);
        if !value.is_empty() && !parts.any(|part| part.eq_ignore_ascii_case("max-age=0")) {
            self.cookies.push((name.to_owned(), value.to_owned()));
        }
    }
}

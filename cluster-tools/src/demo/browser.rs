//! A browser without scripts: follows redirects, fills in forms, keeps cookies.

use reqwest::header::{COOKIE, LOCATION, SET_COOKIE};
use reqwest::{Method, StatusCode, Url};

use super::fault::Fault;
use super::html::first_form;
use super::oauth::causes;
use super::people::Person;
use super::site::Site;

/// Maximum number of redirects and forms in one sign-in. A normal sign-in takes six.
const STEPS: usize = 15;
/// The name of these requests in errors.
const WHAT: &str = "browser sign-in";
/// The name of the button that denies consent, which is never submitted.
const REFUSES: &str = "abort";

/// A browser session with one node.
pub(super) struct Browser<'a> {
    site: &'a Site,
    person: &'a Person,
    cookies: Vec<(String, String)>,
    /// The requests made so far, for the demo's output.
    pub(super) seen: Vec<String>,
}

impl<'a> Browser<'a> {
    /// Creates a browser for a user at a node.
    pub(super) fn new(site: &'a Site, person: &'a Person) -> Self {
        Self { site, person, cookies: Vec::new(), seen: Vec::new() }
    }

    fn wrong(&self, seen: impl Into<String>) -> Fault {
        Fault::Answer { number: self.site.number, what: WHAT, seen: seen.into() }
    }

    /// Follows redirects from a URL, signing in and giving consent, until a redirect points to `end`. Returns that
    /// redirect's URL without following it.
    pub(super) async fn until(&mut self, from: Url, end: &str) -> Result<Url, Fault> {
        let mut url = from;
        let mut form: Option<Vec<(String, String)>> = None;
        for _ in 0..STEPS {
            self.seen.push(format!("{} {}", if form.is_some() { "POST" } else { "GET" }, url.path()));
            let (status, location, page) = self.send(&url, form.take()).await?;
            if let Some(location) = location.filter(|_| status.is_redirection()) {
                url = url.join(&location).map_err(|_| self.wrong("the redirect target is not a valid URL"))?;
                if url.as_str().starts_with(end) {
                    return Ok(url);
                }
                continue;
            }
            let found = first_form(&page).filter(|_| status == StatusCode::OK);
            let found = found.ok_or_else(|| self.wrong(format!("{status} at {} without a form", url.path())))?;
            url = url.join(&found.action).map_err(|_| self.wrong("the form action is not a valid URL"))?;
            form = Some(self.filled(found.fields));
        }
        Err(self.wrong(format!("not finished after {STEPS} pages: {}", self.seen.join(", "))))
    }

    /// Opens a page, which must be shown without a redirect or an error.
    pub(super) async fn open(&mut self, url: &Url) -> Result<(), Fault> {
        self.seen.push(format!("GET {}", url.path()));
        let (status, ..) = self.send(url, None).await?;
        if status == StatusCode::OK { Ok(()) } else { Err(self.wrong(format!("{status} at {}", url.path()))) }
    }

    fn filled(&self, fields: Vec<(String, String)>) -> Vec<(String, String)> {
        let fields = fields.into_iter().filter(|(name, _)| name != REFUSES);
        let value = |name: &str, value: String| match name {
            "username" => self.person.name.clone(),
            "password" => self.person.password.clone(),
            _ => value,
        };
        fields.map(|(name, given)| (name.clone(), value(&name, given))).collect()
    }

    async fn send(
        &mut self,
        url: &Url,
        form: Option<Vec<(String, String)>>,
    ) -> Result<(StatusCode, Option<String>, String), Fault> {
        // Another origin must never receive this node's cookies or a user's password.
        if url.origin() != Url::parse(&self.site.url).map_err(|_| self.wrong("invalid URL"))?.origin() {
            return Err(self.wrong(format!("the page leads to another origin, {}", url.origin().ascii_serialization())));
        }
        let method = if form.is_some() { Method::POST } else { Method::GET };
        let mut request = self.site.client.request(method, url.clone());
        let cookies: Vec<String> = self.cookies.iter().map(|(name, value)| format!("{name}={value}")).collect();
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies.join("; "));
        }
        if let Some(form) = &form {
            request = request.form(form);
        }
        let no_answer =
            |error: &reqwest::Error| Fault::NoAnswer { number: self.site.number, what: WHAT, why: causes(error) };
        let response = request.send().await.map_err(|error| no_answer(&error))?;
        let status = response.status();
        let text = |value: &reqwest::header::HeaderValue| value.to_str().unwrap_or_default().to_owned();
        let location = response.headers().get(LOCATION).map(text);
        let set: Vec<String> = response.headers().get_all(SET_COOKIE).iter().map(text).collect();
        let page = response.text().await.map_err(|error| no_answer(&error))?;
        for cookie in set {
            self.keep(&cookie);
        }
        Ok((status, location, page))
    }

    fn keep(&mut self, cookie: &str) {
        let mut parts = cookie.split(';').map(str::trim);
        let Some((name, value)) = parts.next().and_then(|pair| pair.split_once('=')) else { return };
        self.cookies.retain(|(known, _)| known != name);
        if !value.is_empty() && !parts.any(|part| part.eq_ignore_ascii_case("max-age=0")) {
            self.cookies.push((name.to_owned(), value.to_owned()));
        }
    }
}

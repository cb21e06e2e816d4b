//! A minimal browser: it keeps cookies, submits forms, and checks the markup of every page.

use std::cell::RefCell;
use std::collections::BTreeMap;

use axum::Router;
use http::header::{CONTENT_TYPE, SET_COOKIE};
use url::form_urlencoded::Serializer;
use woad_identity::opaque_token::OpaqueToken;

use crate::FORM_CONTENT_TYPE;
use crate::markup::{self, HtmlElement};
use crate::response::{TestResponse, call};

/// Methods that read a response as a browser does.
pub trait PageExt {
    /// Checks the page's markup and returns its elements.
    fn elements(&self) -> Vec<HtmlElement>;
    /// Returns the value of an input field of the page.
    fn field_value(&self, name: &str) -> String;
    /// Returns whether the page contains this text.
    fn contains_text(&self, text: &str) -> bool;
    /// Returns the value and attributes with which the response sets a cookie.
    fn cookie(&self, name: &str) -> Option<String>;
}

impl PageExt for TestResponse {
    fn elements(&self) -> Vec<HtmlElement> {
        assert_eq!(self.headers[CONTENT_TYPE], "text/html; charset=utf-8", "{}", self.text);
        markup::check(&self.text)
    }

    fn field_value(&self, name: &str) -> String {
        markup::input_value(&self.elements(), name).unwrap_or_else(|| panic!("no {name} in {}", self.text))
    }

    fn contains_text(&self, text: &str) -> bool {
        self.elements();
        markup::unescape(&self.text).contains(text)
    }

    fn cookie(&self, name: &str) -> Option<String> {
        let lines = self.headers.get_all(SET_COOKIE).iter().map(|line| line.to_str().unwrap());
        lines.filter_map(|line| line.strip_prefix(name)?.strip_prefix('=')).next_back().map(str::to_owned)
    }
}

/// Encodes form fields as a request body.
pub fn encode_form(fields: &[(&str, &str)]) -> String {
    Serializer::new(String::new()).extend_pairs(fields).finish()
}

/// A minimal browser that sends requests to a router, keeps cookies and submits forms.
pub struct Browser<'a> {
    router: &'a Router,
    /// The cookies, by name.
    pub jar: RefCell<BTreeMap<String, String>>,
}

impl<'a> Browser<'a> {
    /// Creates a browser without cookies.
    pub const fn new(router: &'a Router) -> Self {
        Self { router, jar: RefCell::new(BTreeMap::new()) }
    }

    /// Creates a browser that has a session cookie.
    pub fn signed_in(router: &'a Router, session: &OpaqueToken) -> Self {
        let browser = Self::new(router);
        browser.jar.borrow_mut().insert("__Host-woad".to_owned(), session.reveal().to_owned());
        browser
    }

    /// Sends a request with the browser's cookies, and stores the cookies of the response.
    pub async fn send(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> TestResponse {
        let jar: Vec<String> = self.jar.borrow().iter().map(|(name, value)| format!("{name}={value}")).collect();
        let cookies = jar.join("; ");
        let cookie_header = (!jar.is_empty()).then_some(("cookie", cookies.as_str()));
        let headers: Vec<_> = cookie_header.into_iter().chain(headers.iter().copied()).collect();
        let response = call(self.router, method, path, &headers, body).await;
        for line in response.headers.get_all(SET_COOKIE) {
            let (name, rest) = line.to_str().unwrap().split_once('=').unwrap();
            let value = rest.split(';').next().unwrap();
            if rest.contains("Max-Age=0") {
                self.jar.borrow_mut().remove(name);
            } else {
                self.jar.borrow_mut().insert(name.to_owned(), value.to_owned());
            }
        }
        response
    }

    /// Opens a page.
    pub async fn get(&self, path: &str) -> TestResponse {
        self.send("GET", path, &[], "").await
    }

    /// Posts a form as one of Woad's own pages would.
    pub async fn post(&self, path: &str, fields: &[(&str, &str)]) -> TestResponse {
        let headers = [("content-type", FORM_CONTENT_TYPE), ("sec-fetch-site", "same-origin")];
        self.send("POST", path, &headers, &encode_form(fields)).await
    }

    /// Opens a page and submits its first form other than the sign-out form, with all its hidden fields and the given
    /// ones.
    pub async fn open_and_submit(&self, path: &str, fields: &[(&str, &str)]) -> TestResponse {
        let page = self.get(path).await;
        assert_eq!(page.status, 200, "{path}: {}", page.text);
        self.submit_form(path, &page, fields).await
    }

    /// Signs a user in on a page with a login form.
    pub async fn sign_in(&self, path: &str, name: &str, password: &str) -> TestResponse {
        self.open_and_submit(path, &[("username", name), ("password", password)]).await
    }

    /// Submits the first form of an open page.
    pub async fn submit_form(&self, path: &str, page: &TestResponse, fields: &[(&str, &str)]) -> TestResponse {
        self.submit_form_to(path, page, "", fields).await
    }

    /// Submits the first form of an open page whose action starts with `action`.
    pub async fn submit_form_to(
        &self,
        path: &str,
        page: &TestResponse,
        action: &str,
        fields: &[(&str, &str)],
    ) -> TestResponse {
        let elements = page.elements();
        let is_wanted_form = |element: &HtmlElement| {
            let target = element.get("action").unwrap_or(path);
            let is_logout = target == "/logout" && path != target;
            element.name == "form" && element.get("method") == Some("post") && target.starts_with(action) && !is_logout
        };
        let first =
            elements.iter().position(is_wanted_form).unwrap_or_else(|| panic!("no form to {action:?}: {}", page.text));
        let rest = elements.iter().skip(first + 1).take_while(|element| element.name != "form");
        let hidden = rest.filter(|element| element.get("type") == Some("hidden"));
        let hidden: Vec<(&str, &str)> =
            hidden.map(|element| (element.get("name").unwrap(), element.get("value").unwrap())).collect();
        let action = elements.get(first).and_then(|form| form.get("action")).unwrap_or(path);
        let form_fields: Vec<_> = hidden
            .into_iter()
            .filter(|(name, _)| !fields.iter().any(|(key, _)| key == name))
            .chain(fields.iter().copied())
            .collect();
        self.post(action, &form_fields).await
    }
}

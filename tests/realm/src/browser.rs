//! A minimal browser: it keeps cookies, submits forms, and checks the markup of every page.

use std::cell::RefCell;
use std::collections::BTreeMap;

use axum::Router;
use http::header::{CONTENT_TYPE, SET_COOKIE};
use url::form_urlencoded::Serializer;
use woad_identity::opaque::OpaqueToken;

use crate::FORM;
use crate::answer::{Answer, call};
use crate::markup::{self, Element};

/// Methods that read a response as a browser does.
pub trait Page {
    /// Checks the page's markup and returns its elements.
    fn page(&self) -> Vec<Element>;
    /// Returns the value of an input field of the page.
    fn field(&self, name: &str) -> String;
    /// Returns whether the page contains this text.
    fn says(&self, words: &str) -> bool;
    /// Returns the value and attributes with which the response sets a cookie.
    fn cookie(&self, name: &str) -> Option<String>;
}

impl Page for Answer {
    fn page(&self) -> Vec<Element> {
        assert_eq!(self.headers[CONTENT_TYPE], "text/html; charset=utf-8", "{}", self.text);
        markup::check(&self.text)
    }

    fn field(&self, name: &str) -> String {
        markup::input(&self.page(), name).unwrap_or_else(|| panic!("no {name} in {}", self.text))
    }

    fn says(&self, words: &str) -> bool {
        self.page();
        markup::unescape(&self.text).contains(words)
    }

    fn cookie(&self, name: &str) -> Option<String> {
        let lines = self.headers.get_all(SET_COOKIE).iter().map(|line| line.to_str().unwrap());
        lines.filter_map(|line| line.strip_prefix(name)?.strip_prefix('=')).next_back().map(str::to_owned)
    }
}

/// Encodes form fields as a request body.
pub fn encoded(fields: &[(&str, &str)]) -> String {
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
    pub async fn send(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
        let jar: Vec<String> = self.jar.borrow().iter().map(|(name, value)| format!("{name}={value}")).collect();
        let cookies = jar.join("; ");
        let sent = (!jar.is_empty()).then_some(("cookie", cookies.as_str()));
        let headers: Vec<_> = sent.into_iter().chain(headers.iter().copied()).collect();
        let answer = call(self.router, method, path, &headers, body).await;
        for line in answer.headers.get_all(SET_COOKIE) {
            let (name, rest) = line.to_str().unwrap().split_once('=').unwrap();
            let value = rest.split(';').next().unwrap();
            if rest.contains("Max-Age=0") {
                self.jar.borrow_mut().remove(name);
            } else {
                self.jar.borrow_mut().insert(name.to_owned(), value.to_owned());
            }
        }
        answer
    }

    /// Opens a page.
    pub async fn get(&self, path: &str) -> Answer {
        self.send("GET", path, &[], "").await
    }

    /// Posts a form as one of Woad's own pages would.
    pub async fn post(&self, path: &str, fields: &[(&str, &str)]) -> Answer {
        let headers = [("content-type", FORM), ("sec-fetch-site", "same-origin")];
        self.send("POST", path, &headers, &encoded(fields)).await
    }

    /// Opens a page and submits its first form other than the sign-out form, with all its hidden fields and the given
    /// ones.
    pub async fn fill(&self, path: &str, fields: &[(&str, &str)]) -> Answer {
        let page = self.get(path).await;
        assert_eq!(page.status, 200, "{path}: {}", page.text);
        self.answer(path, &page, fields).await
    }

    /// Signs a user in on a page with a login form.
    pub async fn sign_in(&self, path: &str, name: &str, password: &str) -> Answer {
        self.fill(path, &[("username", name), ("password", password)]).await
    }

    /// Submits the first form of an open page.
    pub async fn answer(&self, path: &str, page: &Answer, fields: &[(&str, &str)]) -> Answer {
        self.answer_to(path, page, "", fields).await
    }

    /// Submits the first form of an open page whose action starts with `action`.
    pub async fn answer_to(&self, path: &str, page: &Answer, action: &str, fields: &[(&str, &str)]) -> Answer {
        let elements = page.page();
        let is_asked = |element: &Element| {
            let to = element.get("action").unwrap_or(path);
            let leads_out = to == "/logout" && path != to;
            element.name == "form" && element.get("method") == Some("post") && to.starts_with(action) && !leads_out
        };
        let first =
            elements.iter().position(is_asked).unwrap_or_else(|| panic!("no form to {action:?}: {}", page.text));
        let rest = elements.iter().skip(first + 1).take_while(|element| element.name != "form");
        let hidden = rest.filter(|element| element.get("type") == Some("hidden"));
        let hidden: Vec<(&str, &str)> =
            hidden.map(|element| (element.get("name").unwrap(), element.get("value").unwrap())).collect();
        let action = elements.get(first).and_then(|form| form.get("action")).unwrap_or(path);
        let all: Vec<_> = hidden
            .into_iter()
            .filter(|(name, _)| !fields.iter().any(|(known, _)| known == name))
            .chain(fields.iter().copied())
            .collect();
        self.post(action, &all).await
    }
}

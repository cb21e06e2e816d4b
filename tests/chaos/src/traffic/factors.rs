//! A user with a second factor who signs in with the same code in two browsers at once, at two nodes.

use std::time::Duration;

use anyhow::Result;
use http::Method;
use woad_test_authenticator::App;
use woad_tests::{Browser, Form, Person};

use super::{Actor, timed};
use crate::oracle::single_use::{Answered, Kind};

/// Each round hashes a password.
const PAUSE: Duration = Duration::from_millis(600);
/// Every nth code comes from the authenticator app, which produces a new one only twice a minute.
const OF_APP: usize = 4;

/// Enrols an authenticator app for the user who is signed in in this browser. Returns `None` if the cluster does not
/// support second factors yet.
pub(crate) async fn add_app(browser: &mut Browser) -> Result<Option<App>> {
    let page = browser.open("/account/factors/add").await?;
    let Some(app) = App::of_page(&page.answer()?.body) else { return Ok(None) };
    browser.submit(&page.form("code")?.with("code", &app.code_in(0))).await?.answer()?.clone().expect(200)?;
    Ok(Some(app))
}

/// Generates new recovery codes in a browser that has just signed in.
async fn renew(browser: &mut Browser) -> Result<Vec<String>> {
    let csrf = browser.open("/account").await?.form("factor")?.value("csrf").to_owned();
    let action = "/account/recovery-codes";
    let form = Form { action: action.to_owned(), fields: Vec::new() }.with("csrf", &csrf).with("sure", action);
    Ok(App::recovery_codes(&browser.submit(&form).await?.answer()?.body))
}

impl Actor {
    /// Submits the password in a new browser at this node. Returns the browser and the form for the second factor's
    /// code.
    async fn waits_for_code(&self, person: &Person, node: usize) -> Result<(Browser, Form)> {
        let mut browser = Browser::at(&self.place(node)?.https, &self.parties.realm.issuer);
        let page = browser.open("/login").await?;
        let form = browser.log_in(page, &person.user_name, &person.password).await?.form("code")?;
        Ok((browser, form))
    }

    /// Submits a code from a browser with a pending sign-in, and returns the browser if it is now signed in. If the
    /// code is rejected, the sign-in stays pending.
    async fn shows(&self, waiting: &mut Option<(Browser, Form)>, code: &str) -> Option<Browser> {
        let (mut browser, form) = waiting.take()?;
        let fields = form.clone().with("code", code).fields;
        let (span, answer) = timed(browser.fetch(Method::POST, &form.action, Some(&fields))).await;
        let answered = match &answer {
            Ok(answer) if answer.header("location") == "/home" => Answered::Given(String::new()),
            Ok(answer) if [403, 429].contains(&answer.status) => Answered::Refused,
            _ => Answered::Unknown,
        };
        self.note(Kind::Factor, code, span, &answered);
        match answered {
            Answered::Given(_) => return Some(browser),
            Answered::Refused => *waiting = Some((browser, form)),
            Answered::Unknown => {}
        }
        None
    }

    /// Presents each code at two nodes at once.
    pub(super) async fn shows_factors(self, person: Person, app: App) {
        let (mut one, mut other, mut codes) = (None, None, Vec::new());
        for number in 0.. {
            if !self.goes_on(PAUSE).await {
                return;
            }
            for (node, waiting) in [(number, &mut one), (number + 1, &mut other)] {
                if waiting.is_none() {
                    *waiting = self.waits_for_code(&person, node).await.ok();
                }
            }
            let code = codes.pop_if(|_| number % OF_APP != 0).unwrap_or_else(|| app.code_in(1));
            let (first, second) = tokio::join!(self.shows(&mut one, &code), self.shows(&mut other, &code));
            if let Some(mut browser) = first.or(second).filter(|_| codes.is_empty()) {
                codes = renew(&mut browser).await.unwrap_or_default();
            }
        }
    }
}

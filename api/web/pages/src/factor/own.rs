//! A user's second factors on the account page: removing one, and regenerating recovery codes.

use axum::response::Response;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::factor::{self, Factors, NotChanged, RecoveryCodes, Which};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::waiting::realm_of;
use super::{recovery_codes, step_up};
use crate::error::PageError;
use crate::html::plain;
use crate::moment::{self, Moment};
use crate::text::Lang;
use crate::{come_back, page};

/// The form field that identifies a factor: [`APP`], or a passkey's ID.
const WHICH: &str = "factor";
const APP: &str = "app";

/// The user's second factors, as the account page shows them.
pub(crate) struct OwnFactors {
    pub(crate) lines: Vec<FactorLine>,
    pub(crate) recovery_codes: usize,
}

/// One second factor in the list.
pub(crate) struct FactorLine {
    /// The identifier that [`remove`] expects.
    pub(crate) id: String,
    pub(crate) kind: String,
    /// The user's label for the factor; may be empty.
    pub(crate) name: String,
    pub(crate) signs_in_alone: bool,
    pub(crate) since: Moment,
    pub(crate) used: Option<Moment>,
}

impl OwnFactors {
    pub(crate) fn of(lang: Lang, factors: &Factors) -> Self {
        let line = |id: String, kind: &str, created_ms: u64, used_ms: u64| FactorLine {
            id,
            kind: lang.text(kind),
            name: String::new(),
            signs_in_alone: false,
            since: moment::day(lang, created_ms),
            used: (used_ms != 0).then(|| moment::minute(lang, used_ms)),
        };
        let app = factors.app.iter().map(|app| line(APP.to_owned(), "factor-app", app.created_ms, app.used_ms));
        let passkeys = factors.passkeys.iter().map(|one| FactorLine {
            name: one.label.clone(),
            signs_in_alone: one.signs_in_alone,
            ..line(BASE64_URL_SAFE_NO_PAD.encode(&one.id), "factor-passkey", one.created_ms, one.used_ms)
        });
        Self { lines: app.chain(passkeys).collect(), recovery_codes: factors.recovery_codes.len() }
    }
}

/// Asks the user for confirmation, unless they have already confirmed. The message keys are for the title, the
/// description and the button.
async fn ask(visitor: &Visitor, action: &str, [title, words, submit]: [&str; 3]) -> Result<(), PageError> {
    if visitor.is_sure(action) && !visitor.only_shows() {
        return Ok(());
    }
    let lang = visitor.lang();
    let question = Question {
        title: lang.text(title),
        words: vec![plain(&lang.text(words))],
        submit: lang.text(submit),
        action: action.to_owned(),
        fields: visitor.form().get(WHICH).map(|which| (WHICH.to_owned(), which.to_owned())).into_iter().collect(),
        sure: action.to_owned(),
        back: "/account".to_owned(),
        ..Question::default()
    };
    Err(PageError::instead(visitor.ask(Place::Account, question).await?))
}

async fn refused(visitor: &Visitor, reason: NotChanged) -> Result<Response, PageError> {
    match reason {
        NotChanged::SignInAgain => {
            let back = come_back::continuation(&visitor.visit, "/account?done=again").await?;
            let has_all = visitor.session.has_second_factor();
            Ok(page::see_other(&if has_all {
                format!("/login?done=again&continue={back}")
            } else {
                step_up::address(&back)
            }))
        }
        NotChanged::Required => visitor.tell("/account", Outcome::bad(visitor.lang().text("factor-last"))).await,
        // The factor has already been removed.
        _ => Ok(page::see_other("/account")),
    }
}

/// Handles `POST /account/factors/remove`.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let messages = ["factor-remove-title", "factor-remove-words", "account-identity-remove"];
    ask(&visitor, "/account/factors/remove", messages).await?;
    let which = match visitor.form().get(WHICH).unwrap_or_default() {
        APP => Which::App,
        id => Which::Passkey(BASE64_URL_SAFE_NO_PAD.decode(id).unwrap_or_default()),
    };
    let done = visitor.transact(|tx| {
        let realm = realm_of(&visitor.visit, tx)?;
        factor::remove(tx, &realm, &which, &visitor.caller)
    });
    match done.await? {
        Ok(()) => visitor.tell("/account", Outcome::good(visitor.lang().text("factor-removed"))).await,
        Err(reason) => refused(&visitor, reason).await,
    }
}

/// Handles `POST /account/recovery-codes`.
pub(crate) async fn renew_recovery_codes(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let messages = ["factor-renew-title", "factor-renew-words", "factor-renew"];
    ask(&visitor, "/account/recovery-codes", messages).await?;
    let codes = RecoveryCodes::from_random(&visitor.visit.random()?);
    let done = visitor.transact(|tx| {
        let realm = realm_of(&visitor.visit, tx)?;
        factor::renew_recovery_codes(tx, &realm, &codes, &visitor.caller)
    });
    match done.await? {
        Ok(()) => recovery_codes::show_before(&visitor.visit, &codes, page::see_other("/account")).await,
        Err(reason) => refused(&visitor, reason).await,
    }
}

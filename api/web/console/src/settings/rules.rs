//! `/settings/rules`: edits the acceptable use policy (AUP). Before a change that requires signatures, the page shows
//! how many users must sign, by when, and the text that they will read.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use raft_store_core::{Abort, TxDecision};
use woad_http::Services;
use woad_http::page::{PageCall, UploadCall};
use woad_identity::access::Right;
use woad_identity::listing::people::Query;
use woad_identity::rules::{self, Renewal, Rules};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::{escaped, plain};
use woad_ui::input::Input;
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{moment, page};

use super::now;
use super::rules_form::{inputs, patch, refused};

const PATH: &str = "/settings/rules";
/// The form field for actions other than saving.
const ACT: &str = "act";
const REMOVE: &str = "remove";

#[derive(Template)]
#[template(path = "settings_rules.html")]
struct RulesTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    /// A sentence that says since when the AUP applies, or that there is none.
    now: String,
    /// The deadline for signing, which may have passed.
    due: Option<String>,
    inputs: Vec<Input>,
    faults: Faults,
}

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let found = visitor.read(|view| {
        visitor.see(view, Right::Administer)?;
        Ok((visitor.shell(view, Place::Settings)?, rules::get(view, visitor.realm())?))
    });
    let (shell, rules) = found.await?;
    let failed = !faults.is_empty();
    let due = |rules: &Rules| lang.with("settings-rules-due", "day", moment::minute(lang, rules.terms.until_ms).words);
    let template = RulesTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        now: now::rules(lang, rules.as_ref()),
        due: rules.as_ref().map(due),
        inputs: inputs(lang, rules.as_ref(), visitor.form(), &faults),
        shell: Shell { failed, ..shell },
        faults,
    };
    Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /settings/rules`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw(&visitor, Faults::none()).await
}

/// `POST /settings/rules`.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call.page).await?;
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    if visitor.form().get(ACT) == Some(REMOVE) { remove(&visitor).await } else { save(&visitor).await }
}

/// Returns the value that identifies the AUP version being confirmed. If the AUP changes in the meantime, confirmation
/// is asked for again.
fn version(rules: Option<&Rules>) -> String {
    rules.map_or_else(|| "none".to_owned(), |rules| rules.terms.since_ms.to_string())
}

/// The reason users have to sign.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Why {
    /// The AUP is new or has changed.
    New,
    /// The AUP is new or has changed, and no user can continue without signing it.
    AtOnce,
    /// Signatures are now valid for a shorter time.
    Shorter,
}

/// Returns the reason a change makes users sign, or `None` if all signatures remain as valid as before.
fn why(before: Option<&Rules>, after: &Rules, renewal: Renewal) -> Option<Why> {
    let Some(before) = before.filter(|before| before.terms.since_ms == after.terms.since_ms) else {
        return Some(if renewal == Renewal::AtOnce { Why::AtOnce } else { Why::New });
    };
    let (old, new) = (before.terms.validity_days, after.terms.validity_days);
    (new != 0 && (old == 0 || new < old)).then_some(Why::Shorter)
}

/// The effect that saving the form would have.
#[expect(clippy::large_enum_variant, reason = "only one value exists per request")]
enum Plan {
    Refused(Faults),
    /// Users must sign, or sign again.
    Asks {
        before: Option<Rules>,
        after: Rules,
        why: Why,
    },
    /// Existing signatures remain valid.
    Quiet,
}

async fn save(visitor: &Visitor) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let plan = visitor.read(|view| {
        visitor.see(view, Right::Administer)?;
        let before = rules::get(view, visitor.realm())?;
        let patch = match patch(lang, form, before.as_ref()) {
            Ok(patch) => patch,
            Err(faults) => return Ok(Plan::Refused(faults)),
        };
        Ok(match rules::plan(view, visitor.realm(), &patch)? {
            Err(error) => Plan::Refused(refused(lang, error)),
            Ok(after) => match why(before.as_ref(), &after, patch.renewal) {
                Some(why) => Plan::Asks { before, after, why },
                None => Plan::Quiet,
            },
        })
    });
    match plan.await? {
        Plan::Refused(faults) => return draw(visitor, faults).await,
        Plan::Asks { before, after, why } if !visitor.is_sure(&version(before.as_ref())) => {
            return ask(visitor, before.as_ref(), &after, why).await;
        }
        Plan::Asks { .. } | Plan::Quiet => {}
    }
    let done = visitor.transact(|tx| {
        let before = rules::get(tx, visitor.realm())?;
        let patch = match patch(lang, form, before.as_ref()) {
            Ok(patch) => patch,
            Err(faults) => return Ok(TxDecision::NoWrite(Err(faults))),
        };
        let done = rules::set(tx, visitor.realm(), &patch, &visitor.caller)?;
        Ok(done.map(|done| done.map(drop).map_err(|error| refused(lang, error))))
    });
    match done.await? {
        Ok(()) => visitor.tell(PATH, Outcome::good(lang.text("settings-rules-saved"))).await,
        Err(faults) => draw(visitor, faults).await,
    }
}

/// Counts the users who can sign in and therefore have to sign.
async fn people(visitor: &Visitor) -> Result<usize, PageError> {
    let active = Query { active: Some(true), ..Query::default() };
    visitor.lists(Right::ReadPeople, |_, lists| Ok::<_, Abort>(active.number(&lists.users))).await
}

/// Renders the AUP as users will read it, one paragraph per item.
fn preview(lang: Lang, rules: &Rules) -> Vec<Safe<String>> {
    let paragraph = |text: &str| Safe(text.lines().map(escaped).collect::<Vec<_>>().join("<br>"));
    let heading = plain(&lang.text("settings-rules-preview"));
    let address = (!rules.row.url.is_empty()).then(|| plain(&rules.row.url));
    let text = rules.row.text.split("\n\n").filter(|text| !text.trim().is_empty()).map(paragraph);
    [heading].into_iter().chain(address).chain(text).collect()
}

async fn ask(visitor: &Visitor, before: Option<&Rules>, after: &Rules, why: Why) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let mut args = FluentArgs::new();
    args.set("people", lang.number(people(visitor).await?));
    args.set("day", moment::minute(lang, after.terms.until_ms).words);
    args.set("days", after.terms.validity_days);
    let what = match why {
        Why::New => lang.format("settings-rules-asks", &args),
        Why::AtOnce => lang.format("settings-rules-stops", &args),
        Why::Shorter => lang.format("settings-rules-shorter", &args),
    };
    let fields = visitor.form().parameters().iter().filter(|(name, _)| !matches!(name.as_str(), "csrf" | "sure"));
    let question = Question {
        title: lang.text(if why == Why::Shorter {
            "settings-rules-shorter-question"
        } else {
            "settings-rules-question"
        }),
        words: [plain(&what)].into_iter().chain(preview(lang, after)).collect(),
        submit: lang.text(if why == Why::Shorter { "settings-rules-shorter-submit" } else { "settings-rules-submit" }),
        action: PATH.to_owned(),
        fields: fields.cloned().collect(),
        sure: version(before),
        back: PATH.to_owned(),
        ..Question::default()
    };
    visitor.ask(Place::Settings, question).await
}

async fn remove(visitor: &Visitor) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let now = visitor.read(|view| {
        visitor.see(view, Right::Administer)?;
        rules::get(view, visitor.realm())
    });
    let version = version(now.await?.as_ref());
    if !visitor.is_sure(&version) {
        let question = Question {
            title: lang.text("settings-rules-remove-question"),
            words: vec![plain(&lang.text("settings-rules-remove-words"))],
            submit: lang.text("settings-rules-remove"),
            action: PATH.to_owned(),
            fields: vec![(ACT.to_owned(), REMOVE.to_owned())],
            sure: version,
            back: PATH.to_owned(),
            ..Question::default()
        };
        return visitor.ask(Place::Settings, question).await;
    }
    let done = visitor.transact(|tx| Ok(rules::remove(tx, visitor.realm(), &visitor.caller)?.map(|done| done.is_ok())));
    // If another administrator has already removed the AUP, that counts as success.
    done.await?;
    visitor.tell(PATH, Outcome::good(lang.text("settings-rules-removed"))).await
}

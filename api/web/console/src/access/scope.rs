//! `/access/scopes/new` and `/access/scopes/{scope}`: creates, updates and deletes a scope.

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::{TxDecision, View};
use woad_http::page::PageCall;
use woad_http::{Form, Services};
use woad_identity::access::Right;
use woad_identity::realm_scope::{self, NewRealmScope, RealmScopeError, RealmScopeFault};
use woad_identity::text::trimmed;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::escaped;
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::scopes::{Known, all, specialties};
use super::sheet::{self, Sheet, typed, undone_by};
use super::words::code;

const NEW: &str = "/access/scopes/new";
const LIST: (&str, &str) = ("/access/scopes", "rules-of-access-scope-back");
const SCOPE: &str = "scope";
const WORDS: &str = "words";
const RESTRICTED: &str = "restricted";
const DEFAULT: &str = "default";
const PATH: &str = "path";

/// The reason a scope was not saved.
enum NotSaved {
    Gone,
    /// Another user has changed the description in the meantime.
    Clash(String),
    Refused(RealmScopeError),
}

const fn ticked(is_so: bool) -> &'static str {
    if is_so { "true" } else { "" }
}

/// Returns the form fields that would create this scope.
fn as_form(scope: &NewRealmScope) -> Vec<(&'static str, String)> {
    let ticks = [(RESTRICTED, scope.restricted), (DEFAULT, scope.default), (PATH, scope.path)];
    let texts = [(SCOPE, scope.value.clone()), (WORDS, scope.description.clone())];
    texts.into_iter().chain(ticks.map(|(name, is_so)| (name, ticked(is_so).to_owned()))).collect()
}

/// Returns the form fields that would change a scope from `now` to `scope`.
fn as_change(scope: &NewRealmScope, now: &NewRealmScope) -> Vec<(&'static str, String)> {
    let was = [
        ("was-words", now.description.clone()),
        ("was-restricted", ticked(now.restricted).to_owned()),
        ("was-default", ticked(now.default).to_owned()),
        ("was-path", ticked(now.path).to_owned()),
    ];
    as_form(scope).into_iter().chain(was).collect()
}

/// Builds the form's main and collapsed inputs. `known` is the existing scope, if any.
fn inputs(lang: Lang, form: &Form, known: Option<&Known>) -> (Vec<Input>, Vec<Input>) {
    let now = known.map(Known::fields).unwrap_or_default();
    let value = Input {
        hint: lang.text("rules-of-access-scope-value-hint"),
        max: 128,
        ..Input::line(SCOPE, lang.text("rules-of-access-scope-value"), "off")
    };
    let words = Input {
        hint: lang.text("rules-of-access-scope-words-hint"),
        ..Input::stored(WORDS, lang.text("rules-of-access-scope-words"), &now.description)
    };
    let tick = |id: &str, key: &str, is_so: bool| Input {
        typed: Typed::Tick,
        ..Input::stored(id, lang.text(key), ticked(is_so))
    };
    let system = known.and_then(|known| known.system);
    let ticks = [
        system
            .is_none_or(|system| !system.restricted)
            .then(|| tick(RESTRICTED, "rules-of-access-scope-restricted", now.restricted)),
        Some(tick(DEFAULT, "rules-of-access-scope-default", now.default)),
        system.is_none().then(|| tick(PATH, "rules-of-access-scope-path", now.path)),
    ];
    let named = known.is_none().then_some(value).into_iter().chain([words]);
    let typed = |input: Input| input.typed_in(form);
    (named.map(typed).collect(), ticks.into_iter().flatten().map(typed).collect())
}

/// Converts a domain error to form errors.
fn refused(lang: Lang, error: RealmScopeError) -> Faults {
    let (field, key) = match error {
        RealmScopeError::Invalid(RealmScopeFault::Value) => (SCOPE, "rules-of-access-scope-bad-value"),
        RealmScopeError::Invalid(RealmScopeFault::Power) => (SCOPE, "rules-of-access-scope-power"),
        RealmScopeError::Invalid(RealmScopeFault::Taken) | RealmScopeError::Exists(_) => {
            (SCOPE, "rules-of-access-scope-taken")
        }
        RealmScopeError::Invalid(RealmScopeFault::Path) => (SCOPE, "rules-of-access-scope-bad-path"),
        RealmScopeError::Invalid(RealmScopeFault::OpenId) => (RESTRICTED, "rules-of-access-scope-openid"),
        RealmScopeError::Invalid(RealmScopeFault::Description) => (WORDS, "rules-of-access-scope-bad-words"),
        RealmScopeError::Invalid(RealmScopeFault::RestrictedDefault) => (DEFAULT, "rules-of-access-scope-either"),
        RealmScopeError::TooMany => (SCOPE, "rules-of-access-scope-too-many"),
        RealmScopeError::NoSuch(_) => (SCOPE, "rules-of-access-gone"),
    };
    Faults::one(field, lang.text(key))
}

fn more_now(lang: Lang, now: &NewRealmScope) -> String {
    let special = specialties(lang, now);
    if special.is_empty() { lang.text("rules-of-access-scope-plain") } else { special.join(" ") }
}

async fn draw_new(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), typed(visitor));
    let sheet = |view: &View<'_>, _| {
        visitor.see(view, Right::Administer)?;
        let (inputs, more) = inputs(lang, &form, None);
        Ok(Some(Sheet {
            title: lang.text("rules-of-access-scope-new-title"),
            heading: escaped(&lang.text("rules-of-access-scope-new-title")),
            back: LIST,
            action: NEW.to_owned(),
            inputs,
            more,
            more_now: more_now(lang, &NewRealmScope::default()),
            submit: "rules-of-access-scope-save",
            ..Sheet::default()
        }))
    };
    sheet::draw(visitor, faults, sheet).await
}

/// Returns the URL of a scope's page.
fn href(known: &Known) -> String {
    format!("{}/{}", LIST.0, known.key())
}

/// Renders the page of an existing scope. `theirs` is the description that another user has saved in the meantime.
async fn draw_one(visitor: &Visitor, faults: Faults, theirs: Option<String>) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), typed(visitor));
    let sheet = |view: &View<'_>, _| {
        visitor.see(view, Right::Administer)?;
        let is_meant = |known: &Known| known.key() == visitor.path(0) && known.can_change();
        let Some(known) = all(view, visitor.realm())?.into_iter().find(is_meant) else { return Ok(None) };
        let (mut inputs, more) = inputs(lang, &form, Some(&known));
        if let Some(words) = inputs.iter_mut().find(|input| input.id == WORDS && theirs.is_some()) {
            words.was.clone_from(&theirs);
        }
        let delete =
            if known.system.is_some() { "rules-of-access-scope-usual" } else { "rules-of-access-scope-delete" };
        Ok(Some(Sheet {
            title: known.scope.value.clone(),
            heading: code(&known.scope.value),
            back: LIST,
            action: href(&known),
            inputs,
            more,
            more_now: more_now(lang, &known.fields()),
            submit: "rules-of-access-scope-save",
            delete: known.own.is_some().then_some(delete),
            ..Sheet::default()
        }))
    };
    sheet::draw(visitor, faults, sheet).await
}

async fn gone(visitor: &Visitor) -> Result<Response, PageError> {
    visitor.tell(LIST.0, Outcome::bad(visitor.lang().text("rules-of-access-gone"))).await
}

pub(super) async fn show_new(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw_new(&Visitor::opening(services, call).await?, Faults::none()).await
}

pub(super) async fn create(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw_new(&visitor, Faults::none()).await;
    }
    let (lang, form, realm) = (visitor.lang(), visitor.form(), visitor.realm());
    let sent = |name: &str| trimmed(form.get(name).unwrap_or_default()).to_owned();
    let value = sent(SCOPE);
    let before_path = value.strip_suffix(":/");
    let new = NewRealmScope {
        value: before_path.unwrap_or(&value).to_owned(),
        description: sent(WORDS),
        restricted: form.has(RESTRICTED),
        default: form.has(DEFAULT),
        path: form.has(PATH) || before_path.is_some(),
    };
    let made = visitor.transact(|tx| {
        visitor.see(tx, Right::Administer)?;
        // An existing scope is edited on its own page.
        if all(tx, realm)?.iter().any(|known| known.fields().value == new.value) {
            return Ok(TxDecision::NoWrite(Err(RealmScopeFault::Taken.into())));
        }
        realm_scope::create(tx, realm, &new, &visitor.caller)
    });
    match made.await? {
        Ok(id) => {
            let outcome = Outcome::good(lang.with("rules-of-access-scope-done", "scope", new.value.as_str()));
            let undo = [("act", "delete".to_owned()), ("sure", new.value)];
            visitor.tell(LIST.0, undone_by(outcome, &format!("{}/{id}", LIST.0), &undo)).await
        }
        Err(error) => draw_new(&visitor, refused(lang, error)).await,
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw_one(&Visitor::opening(services, call).await?, Faults::none(), None).await
}

pub(super) async fn change(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw_one(&visitor, Faults::none(), None).await;
    }
    if visitor.form().get("act") == Some("delete") { delete(&visitor).await } else { save(&visitor).await }
}

async fn save(visitor: &Visitor) -> Result<Response, PageError> {
    let (lang, form, realm) = (visitor.lang(), visitor.form(), visitor.realm());
    let saved = visitor.transact(|tx| {
        visitor.see(tx, Right::Administer)?;
        let Some(known) = all(tx, realm)?.into_iter().find(|known| known.key() == visitor.path(0)) else {
            return Ok(TxDecision::NoWrite(Err(NotSaved::Gone)));
        };
        let old = known.fields();
        let description = match Written::of(form, WORDS, &old.description) {
            Written::Same => old.description.clone(),
            Written::New(words) => words,
            Written::Clash(theirs) => return Ok(TxDecision::NoWrite(Err(NotSaved::Clash(theirs)))),
        };
        let tick = |name: &str, now: bool| {
            Written::of(form, name, ticked(now)).new_value().map_or(now, |value| !value.is_empty())
        };
        let new = NewRealmScope {
            value: old.value.clone(),
            description,
            restricted: tick(RESTRICTED, old.restricted),
            default: tick(DEFAULT, old.default),
            path: tick(PATH, old.path),
        };
        let described = realm_scope::describe(tx, realm, &new, &visitor.caller)?;
        Ok(described.map(|described| described.map(|()| (href(&known), old, new)).map_err(NotSaved::Refused)))
    });
    match saved.await? {
        Ok((href, old, new)) => {
            let outcome = Outcome::good(lang.with("rules-of-access-scope-done", "scope", new.value.as_str()));
            let outcome = if old == new { outcome } else { undone_by(outcome, &href, &as_change(&old, &new)) };
            visitor.tell(LIST.0, outcome).await
        }
        Err(NotSaved::Gone) => gone(visitor).await,
        Err(NotSaved::Clash(theirs)) => {
            let faults = Faults::one(WORDS, lang.with("field-clash", "theirs", theirs.as_str()));
            draw_one(visitor, faults, Some(theirs)).await
        }
        Err(NotSaved::Refused(error)) => draw_one(visitor, refused(lang, error), None).await,
    }
}

/// Deletes the realm's definition of a scope. A built-in scope remains, with its default description.
async fn delete(visitor: &Visitor) -> Result<Response, PageError> {
    let (lang, realm) = (visitor.lang(), visitor.realm());
    let found = visitor.read(|view| {
        visitor.see(view, Right::Administer)?;
        Ok(all(view, realm)?.into_iter().find(|known| known.key() == visitor.path(0)))
    });
    let Some(known) = found.await? else { return gone(visitor).await };
    let Some(own) = &known.own else { return gone(visitor).await };
    let old = known.fields();
    if known.system.is_none() && !visitor.is_sure(&old.value) {
        let question = Question {
            title: lang.with("rules-of-access-scope-delete-title", "scope", old.value.as_str()),
            words: vec![Safe(escaped(&lang.text("rules-of-access-scope-delete-words")))],
            submit: lang.text("rules-of-access-scope-delete"),
            action: href(&known),
            fields: vec![("act".to_owned(), "delete".to_owned())],
            sure: old.value,
            back: href(&known),
            ..Question::default()
        };
        return visitor.ask(Place::Access, question).await;
    }
    let deleted = visitor.transact(|tx| realm_scope::delete(tx, realm, own.key.1, &visitor.caller));
    if deleted.await?.is_err() {
        return gone(visitor).await;
    }
    let says = lang.with("rules-of-access-scope-done-deleted", "scope", old.value.as_str());
    let (action, fields) = match known.system {
        None => (NEW.to_owned(), as_form(&old)),
        Some(usual) => {
            let usual =
                NewRealmScope { restricted: usual.restricted, default: usual.default, ..NewRealmScope::default() };
            (href(&known), as_change(&old, &usual))
        }
    };
    visitor.tell(LIST.0, undone_by(Outcome::good(says), &action, &fields)).await
}

//! `/access/exchange/new` and `/access/exchange/{id}`: creates, shows and deletes a token exchange policy. Policies
//! cannot be edited.

use askama::filters::Safe;
use axum::response::Response;
use raft_store_core::View;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::access::Right;
use woad_identity::exchange::policy::{
    self, CreateExchangePolicyError, ExchangePolicyFields, ExchangePolicyId, InvalidExchangePolicy, ScopeRule, Which,
};
use woad_identity::policy::{Matching, Rule};
use woad_identity::scope::Scope;
use woad_identity::text::trimmed;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::escaped;
use woad_ui::input::{Choice, Input};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::exchanges::{href, limits, sentence};
use super::find::{self, Found, offering};
use super::rule_form::{MATCHING, NOTE, RULE, SCOPES, Wrong, bad_scope, note, rule, scopes, typed_scopes};
use super::sheet::{self, Sheet, typed, undone_by};
use super::words::{plain, written};

const NEW: &str = "/access/exchange/new";
const LIST: (&str, &str) = ("/access/exchange", "rules-of-access-back");
const TO: &str = "to";
const FROM: &str = "from";
/// The fields that select clients by an allowed scope. Only policies created outside the console use them, and the undo
/// forms that restore such a policy.
const TO_SCOPE: &str = "to-scope";
const FROM_SCOPE: &str = "from-scope";
/// The same kind of field for scopes that differ in rule or matching: each line holds a rule, a matching mode and a
/// scope.
const RULES: &str = "lines-rules";

/// The candidate clients for the destination and the origin.
type Choices = [Vec<Choice>; 2];

/// Returns the form fields that would create this policy.
fn as_form(fields: &ExchangePolicyFields) -> Vec<(&'static str, String)> {
    let side = |which: &Which, by_id: &'static str, by_scope: &'static str| match which {
        Which::Any => (by_id, String::new()),
        Which::ById(id) => (by_id, id.to_string()),
        Which::ByScope(scope) => (by_scope, scope.as_str().to_owned()),
    };
    let rules = fields.scopes.iter().map(|one| format!("{} {} {}", one.rule.name(), one.matching.name(), one.scope));
    vec![
        (RULE, fields.rule.name().to_owned()),
        side(&fields.destination, TO, TO_SCOPE),
        side(&fields.origin, FROM, FROM_SCOPE),
        (RULES, rules.collect::<Vec<_>>().join("\n")),
        (NOTE, fields.description.clone()),
    ]
}

/// Parses the scope rules from a form.
fn scope_rules(form: &Form) -> Vec<ScopeRule> {
    let one = |line: &str| {
        let mut parts = line.splitn(3, ' ');
        let (rule, matching) = (Rule::by_name(parts.next()?)?, Matching::by_name(parts.next()?)?);
        Some(ScopeRule { rule, matching, scope: parts.next()?.to_owned() })
    };
    if let Some(rules) = form.get(RULES) {
        return rules.lines().filter_map(one).collect();
    }
    let matching = form.get(MATCHING).and_then(Matching::by_name).unwrap_or(Matching::Equal);
    let scopes = typed_scopes(form, matching).unwrap_or_default().into_iter();
    scopes.map(|scope| ScopeRule { rule: Rule::Permit, matching, scope }).collect()
}

/// Resolves the clients that one side of the form selects. The inner `Err` holds the candidates if the input is
/// ambiguous.
async fn which(visitor: &Visitor, by_id: &str, by_scope: &str) -> Result<Result<Which, Vec<Choice>>, PageError> {
    let form = visitor.form();
    if let Some(scope) = form.get(by_scope).and_then(|scope| Scope::parse(scope).ok()) {
        return Ok(Ok(Which::ByScope(scope)));
    }
    let named = find::named(form, by_id);
    if named.is_empty() {
        return Ok(Ok(Which::Any));
    }
    Ok(match find::client(visitor, named).await? {
        Found::One(client) => Ok(Which::ById(client.key.1)),
        Found::Several(choices) => Err(choices),
    })
}

/// Parses the policy from the form, or returns the errors for each side.
async fn read(visitor: &Visitor) -> Result<Result<ExchangePolicyFields, [Wrong; 2]>, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let (to, from) = (which(visitor, TO, TO_SCOPE).await?, which(visitor, FROM, FROM_SCOPE).await?);
    let rule = form.get(RULE).and_then(Rule::by_name);
    if let (Some(rule), Ok(destination), Ok(origin)) = (rule, &to, &from) {
        return Ok(Ok(ExchangePolicyFields {
            description: trimmed(form.get(NOTE).unwrap_or_default()).to_owned(),
            rule,
            origin: origin.clone(),
            destination: destination.clone(),
            scopes: scope_rules(form),
        }));
    }
    let wrong = |field: &'static str, which: Result<Which, Vec<Choice>>| {
        let Err(choices) = which else { return Wrong::default() };
        let words = find::unclear(lang, find::named(form, field), &choices, "rules-of-access-no-application");
        Wrong { faults: Faults::one(field, words), choices }
    };
    let (mut to, from) = (wrong(TO, to), wrong(FROM, from));
    if rule.is_none() {
        to.faults.add(RULE, lang.text("rules-of-access-choose"));
    }
    Ok(Err([to, from]))
}

fn refused(lang: Lang, fields: &ExchangePolicyFields, error: &CreateExchangePolicyError) -> Faults {
    let (field, key) = match error {
        CreateExchangePolicyError::NoSuchClient(id) => {
            let field = if fields.destination == Which::ById(id.clone()) { TO } else { FROM };
            return Faults::one(field, find::unclear(lang, id.as_str(), &[], "rules-of-access-no-application"));
        }
        CreateExchangePolicyError::Duplicate(_) => (TO, "rules-of-access-same"),
        CreateExchangePolicyError::TooMany => (TO, "rules-of-access-too-many"),
        CreateExchangePolicyError::Invalid(InvalidExchangePolicy::Description(_)) => (NOTE, "rules-of-access-bad-note"),
        CreateExchangePolicyError::Invalid(InvalidExchangePolicy::TooManyRules) => {
            (SCOPES, "rules-of-access-too-many-scopes")
        }
        CreateExchangePolicyError::Invalid(InvalidExchangePolicy::DeniedScopes) => {
            (SCOPES, "rules-of-access-exchange-denied")
        }
        CreateExchangePolicyError::Invalid(InvalidExchangePolicy::Scope { place, fault }) => {
            let scope = fields.scopes.get(*place).map_or("", |rule| rule.scope.as_str());
            return Faults::one(SCOPES, bad_scope(lang, scope, *fault));
        }
    };
    Faults::one(field, lang.text(key))
}

fn inputs(lang: Lang, form: &Form, [to, from]: Choices) -> Vec<Input> {
    let line = |id: &str, label: &str, hint: &str, choices: Vec<Choice>| {
        let hint = lang.text(hint);
        let input = Input { hint, required: false, ..Input::line(id, lang.text(label), "off") };
        offering(lang, find::typed_in(input, form), choices)
    };
    let to = line(TO, "rules-of-access-exchange-to", "rules-of-access-exchange-to-hint", to);
    let from = line(FROM, "rules-of-access-exchange-from", "rules-of-access-exchange-from-hint", from);
    let [scopes, matching] = scopes(lang, Matching::Equal, &[]);
    let others = [scopes, matching, note(lang, "")].map(|input| input.typed_in(form));
    let rule = rule(lang, Rule::Permit).typed_in(form);
    std::iter::once(rule).chain(to).chain(from).chain(others).collect()
}

async fn draw_new(visitor: &Visitor, faults: Faults, choices: Choices) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), typed(visitor));
    let sheet = |view: &View<'_>, _| {
        visitor.see(view, Right::Administer)?;
        Ok(Some(Sheet {
            title: lang.text("rules-of-access-exchange-new-title"),
            heading: escaped(&lang.text("rules-of-access-exchange-new-title")),
            back: LIST,
            action: NEW.to_owned(),
            inputs: inputs(lang, &form, choices.clone()),
            submit: "rules-of-access-save",
            ..Sheet::default()
        }))
    };
    sheet::draw(visitor, faults, sheet).await
}

/// A policy's description as HTML, its revision and its fields.
type Now = (String, String, ExchangePolicyFields);

async fn now(visitor: &Visitor, id: ExchangePolicyId) -> Result<Option<Now>, PageError> {
    let read = visitor.read(|view| {
        let seen = visitor.see(view, Right::ReadRealm)?;
        let Some(stored) = seen.exchange_policies()?.into_iter().find(|policy| policy.key.1 == id) else {
            return Ok(None);
        };
        let fields = stored.row.fields()?;
        Ok(Some((sentence(visitor.lang(), seen, &fields)?, stored.revision.0.to_string(), fields)))
    });
    read.await
}

fn id(visitor: &Visitor) -> Result<ExchangePolicyId, PageError> {
    visitor.path(0).parse().map(ExchangePolicyId).map_err(|_| visitor.visit.fail(PageFault::NotFound))
}

async fn gone(visitor: &Visitor) -> Result<Response, PageError> {
    visitor.tell(LIST.0, Outcome::bad(visitor.lang().text("rules-of-access-gone"))).await
}

pub(super) async fn show_new(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw_new(&Visitor::opening(services, call).await?, Faults::none(), Choices::default()).await
}

pub(super) async fn create(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw_new(&visitor, Faults::none(), Choices::default()).await;
    }
    let lang = visitor.lang();
    let fields = match read(&visitor).await? {
        Ok(fields) => fields,
        Err([to, from]) => {
            let mut faults = to.faults;
            from.faults.iter().for_each(|fault| faults.add(fault.field.clone(), fault.words.clone()));
            return draw_new(&visitor, faults, [to.choices, from.choices]).await;
        }
    };
    let made = visitor.transact(|tx| policy::create(tx, visitor.realm(), &fields, &visitor.caller)).await?;
    let id = match made {
        Ok((id, _)) => id,
        Err(error) => return draw_new(&visitor, refused(lang, &fields, &error), Choices::default()).await,
    };
    let Some((says, revision, _)) = now(&visitor, id).await? else { return gone(&visitor).await };
    let outcome = Outcome::good(lang.with("rules-of-access-done", "rule", plain(&says)));
    visitor.tell(LIST.0, undone_by(outcome, &href(id), &[("act", "delete".to_owned()), ("sure", revision)])).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let (id, lang) = (id(&visitor)?, visitor.lang());
    let found = now(&visitor, id).await?;
    let sheet = |_: &View<'_>, changes: bool| {
        Ok(found.as_ref().map(|(says, _, fields)| Sheet {
            title: plain(says),
            heading: says.clone(),
            notes: limits(lang, fields).into_iter().chain([written(&fields.description)]).collect(),
            back: LIST,
            action: href(id),
            delete: changes.then_some("rules-of-access-delete"),
            ..Sheet::default()
        }))
    };
    sheet::draw(&visitor, Faults::none(), sheet).await
}

/// Deletes a policy after confirmation.
pub(super) async fn delete(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (id, lang) = (id(&visitor)?, visitor.lang());
    let Some((says, sure, fields)) = now(&visitor, id).await? else { return gone(&visitor).await };
    if visitor.only_shows() || !visitor.is_sure(&sure) {
        let effect = match fields.rule {
            Rule::Permit => "rules-of-access-exchange-delete-may",
            Rule::Deny => "rules-of-access-exchange-delete-not",
        };
        let question = Question {
            title: lang.text("rules-of-access-delete-title"),
            words: vec![Safe(says), Safe(escaped(&lang.text(effect)))],
            submit: lang.text("rules-of-access-delete"),
            action: href(id),
            sure,
            back: href(id),
            ..Question::default()
        };
        return visitor.ask(Place::Access, question).await;
    }
    let deleted = visitor.transact(|tx| policy::delete(tx, visitor.realm(), id, &visitor.caller)).await?;
    if deleted.is_err() {
        return gone(&visitor).await;
    }
    let outcome = Outcome::good(lang.with("rules-of-access-done-deleted", "rule", plain(&says)));
    visitor.tell(LIST.0, undone_by(outcome, NEW, &as_form(&fields))).await
}

//! `/access/rules/new` and `/access/rules/{id}`: creates, shows and updates a scope policy.

use axum::response::Response;
use raft_store_core::{Abort, Read, Revision, Stored, TxDecision, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::access::{Right, Seen};
use woad_identity::policy::{self, PolicyFields, PolicyId, ScopePolicies, Selector, UpdatePolicyError};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::escaped;
use woad_ui::moment;
use woad_ui::outcome::Outcome;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::policies::{href, kind};
use super::rule_form::{self, FOR, MATCHING, NOTE, RULE, SCOPES, WHOM, Wrong};
use super::sheet::{self, Sheet, typed, undone_by};
use super::words::{code, plain, written};
use super::{rule_delete, sentence};

const NEW: &str = "/access/rules/new";
const LIST: (&str, &str) = ("/access", "rules-of-access-back");
/// The form field with the revision on which the form is based.
const REVISION: &str = "revision";

/// Parses the policy ID from the path.
fn id(visitor: &Visitor) -> Result<PolicyId, PageError> {
    visitor.path(0).parse().map(PolicyId).map_err(|_| visitor.visit.fail(PageFault::NotFound))
}

/// Returns the username or group name that the form shows for a policy's selector.
fn named(seen: Seen<'_, impl Read>, selector: Selector) -> Result<String, Abort> {
    Ok(match selector {
        Selector::Everybody => String::new(),
        Selector::Account(id) => seen.user(id)?.map_or_else(|| id.to_string(), |user| user.row.user_name),
        Selector::Group(id) => seen.full_name(id)?.unwrap_or_else(|| id.to_string()),
    })
}

/// Returns the form fields that would create this policy.
pub(super) fn as_form(fields: &PolicyFields) -> Vec<(&'static str, String)> {
    let whom = match fields.selector {
        Selector::Everybody => String::new(),
        Selector::Account(id) => id.to_string(),
        Selector::Group(id) => id.to_string(),
    };
    vec![
        (RULE, fields.rule.name().to_owned()),
        (FOR, kind(fields.selector).to_owned()),
        (WHOM, whom),
        (rule_form::ATTRIBUTE, rule_form::condition(fields)),
        (SCOPES, fields.scopes.clone().unwrap_or_default().join("\n")),
        (MATCHING, fields.matching.name().to_owned()),
        (rule_form::BLOCK_PARENTS, rule_form::block_parents_value(fields)),
        (NOTE, fields.description.clone()),
    ]
}

async fn draw_new(visitor: &Visitor, wrong: Wrong) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), typed(visitor));
    let Wrong { faults, choices } = wrong;
    let sheet = |view: &View<'_>, _| {
        visitor.see(view, Right::Administer)?;
        Ok(Some(Sheet {
            title: lang.text("rules-of-access-new-title"),
            heading: escaped(&lang.text("rules-of-access-new-title")),
            back: LIST,
            action: NEW.to_owned(),
            inputs: rule_form::inputs(lang, &form, None, &choices),
            submit: "rules-of-access-save",
            ..Sheet::default()
        }))
    };
    sheet::draw(visitor, faults, sheet).await
}

/// Renders a policy's page. After an edit conflict, the form is rebased on the stored revision.
async fn draw_one(visitor: &Visitor, id: PolicyId, wrong: Wrong, clash: bool) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), typed(visitor));
    let Wrong { faults, choices } = wrong;
    let sheet = |view: &View<'_>, changes: bool| {
        let seen = visitor.see(view, Right::ReadRealm)?;
        let Some(stored) = seen.policy(id)? else { return Ok(None) };
        let fields = stored.row.fields()?;
        let (says, description) = (sentence::of(lang, seen, &fields)?, &fields.description);
        let day = moment::day(lang, stored.row.modified_ms).words;
        let mut sheet = Sheet {
            title: plain(&says),
            heading: says,
            notes: vec![escaped(&lang.with("rules-of-access-changed-on", "day", day))],
            back: LIST,
            action: href(id),
            submit: "rules-of-access-save",
            ..Sheet::default()
        };
        if !changes {
            let scopes: Vec<String> = fields.scopes.iter().flatten().map(|scope| code(scope)).collect();
            sheet.notes.extend([written(description), scopes.join(" ")]);
            return Ok(Some(sheet));
        }
        sheet.inputs = rule_form::inputs(lang, &form, Some((&fields, named(seen, fields.selector)?)), &choices);
        if clash && let Some(note) = sheet.inputs.iter_mut().find(|input| input.id == NOTE) {
            if Written::of(&form, NOTE, description) == Written::Same {
                note.value.clone_from(description);
            }
            note.was = Some(description.clone());
        }
        let revision =
            form.get(REVISION).filter(|_| !clash).map_or_else(|| stored.revision.0.to_string(), str::to_owned);
        sheet.hidden = vec![(REVISION, revision)];
        sheet.delete = Some("rules-of-access-delete");
        Ok(Some(sheet))
    };
    sheet::draw(visitor, faults, sheet).await
}

/// Loads a policy's current description as plain text, and its record.
async fn now(visitor: &Visitor, id: PolicyId) -> Result<Option<(String, Stored<ScopePolicies>)>, PageError> {
    let read = visitor.read(|view| {
        let seen = visitor.see(view, Right::ReadRealm)?;
        let Some(stored) = seen.policy(id)? else { return Ok(None) };
        Ok(Some((plain(&sentence::of(visitor.lang(), seen, &stored.row.fields()?)?), stored)))
    });
    read.await
}

/// Redirects to the list with a message that the policy no longer exists.
pub(super) async fn gone(visitor: &Visitor) -> Result<Response, PageError> {
    visitor.tell(LIST.0, Outcome::bad(visitor.lang().text("rules-of-access-gone"))).await
}

pub(super) async fn show_new(services: Services, call: PageCall) -> Result<Response, PageError> {
    draw_new(&Visitor::opening(services, call).await?, Wrong::default()).await
}

pub(super) async fn create(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw_new(&visitor, Wrong::default()).await;
    }
    let (lang, realm) = (visitor.lang(), visitor.realm());
    let fields = match rule_form::read(&visitor).await? {
        Ok(fields) => fields,
        Err(wrong) => return draw_new(&visitor, wrong).await,
    };
    let made = visitor.transact(|tx| policy::create(tx, realm, &fields, &visitor.caller)).await?;
    let id = match made {
        Ok((id, _)) => id,
        Err(error) => return draw_new(&visitor, rule_form::refused(lang, &fields, &error).into()).await,
    };
    let Some((says, stored)) = now(&visitor, id).await? else { return gone(&visitor).await };
    let outcome = Outcome::good(lang.with("rules-of-access-done", "rule", says));
    visitor.tell(LIST.0, undone_by(outcome, &href(id), &rule_delete::as_form(&stored))).await
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    draw_one(&visitor, id(&visitor)?, Wrong::default(), false).await
}

pub(super) async fn change(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let id = id(&visitor)?;
    if visitor.only_shows() {
        return draw_one(&visitor, id, Wrong::default(), false).await;
    }
    if visitor.form().get("act") == Some("delete") {
        return rule_delete::delete(&visitor, id).await;
    }
    match rule_form::read(&visitor).await? {
        Ok(fields) => save(&visitor, id, fields).await,
        Err(wrong) => draw_one(&visitor, id, wrong, false).await,
    }
}

async fn save(visitor: &Visitor, id: PolicyId, fields: PolicyFields) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let revision = Revision(form.get(REVISION).and_then(|revision| revision.parse().ok()).unwrap_or(0));
    let saved = visitor.transact(|tx| {
        let Some(old) = visitor.see(tx, Right::ReadRealm)?.policy(id)? else {
            return Ok(TxDecision::NoWrite(Err(UpdatePolicyError::NotFound)));
        };
        let old = old.row.fields()?;
        let note = Written::of(form, NOTE, &old.description).new_value();
        let new = PolicyFields { description: note.unwrap_or_else(|| old.description.clone()), ..fields.clone() };
        let saved = policy::update(tx, visitor.realm(), id, &new, Some(revision), &visitor.caller)?;
        Ok(saved.map(|saved| saved.map(|row| (old, row))))
    });
    let saved = saved.await?;
    let Some((says, stored)) = now(visitor, id).await? else { return gone(visitor).await };
    match saved {
        Ok((old, row)) => {
            let outcome = Outcome::good(lang.with("rules-of-access-done", "rule", says));
            // Offer undo only if the policy has not changed since, so that no later change is reverted with it.
            let outcome = if stored.row == row && row.fields().is_ok_and(|new| new != old) {
                let mut fields = as_form(&old);
                fields.extend([(REVISION, stored.revision.0.to_string()), ("was-note", row.description)]);
                undone_by(outcome, &href(id), &fields)
            } else {
                outcome
            };
            visitor.tell(LIST.0, outcome).await
        }
        Err(UpdatePolicyError::NotFound) => gone(visitor).await,
        Err(UpdatePolicyError::Changed) => {
            let faults = Faults::one(RULE, lang.with("rules-of-access-clash", "rule", says));
            draw_one(visitor, id, faults.into(), true).await
        }
        Err(UpdatePolicyError::Refused(error)) => {
            draw_one(visitor, id, rule_form::refused(lang, &fields, &error).into(), false).await
        }
    }
}

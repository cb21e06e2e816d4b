//! `POST /people`: applies a bulk action to the selected users, or to all who match a filter.
//!
//! The confirmation page states their number, and the confirmation is valid for exactly those users. If the set has
//! changed by then, it is asked for again.

use std::collections::BTreeSet;

use axum::response::Response;
use woad_enrolment::group_request::called;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Form, Services};
use woad_identity::access::Right;
use woad_identity::listing::Id;
use woad_identity::listing::people::Query;
use woad_identity::text::{one_line, trimmed};
use woad_identity::{GroupId, UserId};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::last_day::end_of;
use woad_ui::outcome::Outcome;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::act::{Act, Kind};
use super::ask::{self, Asked};
use super::filter::Filter;
use super::run::{self, bring_back};
use crate::groups::choose::{self, Chosen, Reach};

/// The prefix of the checkbox names, which is followed by the user ID.
const PERSON: &str = "person-";
/// The form field that selects a group. `DAY` is the field for a date.
pub(super) const GROUP: &str = "group";
pub(super) const DAY: &str = "day";
/// Users are listed by name if there are at most this many.
pub(super) const NAMED: usize = 10;
/// The maximum number of characters of a name in a list.
pub(super) const NAME: usize = 40;

/// The users that a form selects.
#[derive(Clone, Debug)]
pub(super) enum Whom {
    These(BTreeSet<Id>),
    /// All users who match the filter, on any page of the list.
    All(Filter),
}

impl Whom {
    fn of(form: &Form) -> Self {
        if form.has("all") {
            return Self::All(Filter::of(form));
        }
        let ticked = form.parameters().iter().filter_map(|(name, _)| name.strip_prefix(PERSON));
        let named = form.get("people").unwrap_or_default().split(',');
        Self::These(ticked.chain(named).filter_map(|id| UserId::parse(id).ok()).map(|id| id.0).collect())
    }

    /// Returns the fields that [`of`](Self::of) parses.
    pub(super) fn fields(&self) -> Vec<(String, String)> {
        match self {
            Self::These(ids) => {
                let ids: Vec<String> = ids.iter().map(|id| UserId(*id).to_string()).collect();
                vec![("people".to_owned(), ids.join(","))]
            }
            Self::All(_) => vec![("all".to_owned(), "true".to_owned())],
        }
    }
}

/// The page to return to after the action, as given in the form.
pub(super) struct Back {
    filter: Filter,
    /// The user whose page to return to, if the form came from there.
    person: Option<UserId>,
}

impl Back {
    fn of(form: &Form) -> Self {
        Self { filter: Filter::of(form), person: form.get("page").and_then(|id| UserId::parse(id).ok()) }
    }

    pub(super) fn href(&self) -> String {
        self.person.map_or_else(|| self.filter.href(), |id| format!("/people/{id}"))
    }

    pub(super) fn fields(&self) -> Vec<(String, String)> {
        let person = self.person.map(|id| id.to_string()).unwrap_or_default();
        let all = self.filter.fields().into_iter().chain([("page", person.as_str())]);
        all.filter(|(_, value)| !value.is_empty()).map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }
}

/// The users to whom an action applies.
pub(super) struct Found {
    /// The user IDs, sorted.
    pub(super) ids: Vec<Id>,
    /// The names of the first few users.
    pub(super) names: Vec<String>,
}

impl Found {
    /// Returns the value that confirms an action for exactly these users.
    pub(super) fn sure(&self, kind: Kind) -> String {
        sure(kind, &self.ids)
    }
}

/// Computes the value for [`Found::sure`].
pub(super) fn sure(kind: Kind, ids: &[Id]) -> String {
    let sum = ids.iter().fold(0_u128, |sum, id| sum.wrapping_add(u128::from_be_bytes(*id)));
    format!("{} {} {sum:x}", kind.name(), ids.len())
}

/// Finds the selected users on whom the action would have an effect, starting after the ID `after`. Callers cannot
/// suspend themselves.
async fn find(visitor: &Visitor, whom: &Whom, kind: Kind, after: Option<UserId>) -> Result<Found, PageError> {
    let now_ms = super::now(visitor).await?;
    let right = if matches!(whom, Whom::All(_)) { Right::ReadPeople } else { Right::FindPeople };
    let found = visitor.lists(right, |seen, lists| {
        let mut query = match whom {
            Whom::These(ids) => Query { among: Some(ids.clone()), ..Query::default() },
            Whom::All(filter) => filter.query(seen, lists, now_ms)?,
        };
        let fits = |active| query.active.is_none_or(|wanted| wanted == active);
        let mut ids: Vec<Id> = Vec::new();
        if kind.active().is_none_or(fits) {
            query.active = kind.active().or(query.active);
            let everybody = query.everybody(&lists.users);
            ids.extend(lists.users.rows(Some(&everybody)).map(|(id, _)| id));
        }
        ids.retain(|id| after.is_none_or(|after| *id > after.0) && (kind != Kind::Suspend || *id != visitor.id().0));
        ids.sort_unstable();
        let mut names = Vec::new();
        for id in ids.iter().take(NAMED) {
            names.extend(seen.user(UserId(*id))?.map(|person| one_line(&called(&person.row), NAME)));
        }
        Ok(Found { ids, names })
    });
    found.await
}

/// Parses the action and its argument from the form. The inner `Err` means that the argument still has to be asked for.
async fn act(visitor: &Visitor, kind: Kind, agreed: bool) -> Result<Result<Act, Faults>, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let about = form.get("about");
    let group = about.and_then(|id| GroupId::parse(id).ok());
    let with_group = if kind == Kind::Join { Act::Join } else { Act::Leave };
    Ok(match kind {
        Kind::Suspend => Ok(Act::Suspend),
        Kind::LetIn => Ok(Act::LetIn),
        Kind::Join | Kind::Leave if group.is_some() => group.map(with_group).ok_or_else(Faults::none),
        Kind::End if about.is_some() => about.and_then(|ms| ms.parse().ok()).map(Act::End).ok_or_else(Faults::none),
        Kind::Join | Kind::Leave | Kind::End if !agreed => Err(Faults::none()),
        Kind::Join | Kind::Leave => match choose::chosen(visitor, GROUP, &Reach::managed(visitor).await?).await? {
            Chosen::Group { id, .. } => Ok(with_group(id)),
            Chosen::Nothing => Err(Faults::one(GROUP, lang.text("people-need-group"))),
            Chosen::Unknown => Err(Faults::one(GROUP, lang.text("tree-unknown"))),
        },
        Kind::End => match trimmed(form.get(DAY).unwrap_or_default()) {
            "" => Ok(Act::End(0)),
            day => end_of(day).map(Act::End).ok_or_else(|| Faults::one(DAY, lang.text("group-requests-no-day"))),
        },
    })
}

/// Builds the inputs for the action's argument on the confirmation page.
async fn inputs(visitor: &Visitor, kind: Kind) -> Result<Vec<Input>, PageError> {
    let lang = visitor.lang();
    match kind {
        Kind::Join | Kind::Leave => {
            let field = Input::line(GROUP, lang.text("people-group"), "off");
            choose::inputs(visitor, field, &Reach::managed(visitor).await?).await
        }
        Kind::End => {
            let field = Input::line(DAY, lang.text("people-last-day"), "off");
            let hint = lang.text("people-last-day-hint");
            Ok(vec![Input { hint, required: false, max: 32, ..field }.typed_in(visitor.form())])
        }
        Kind::Suspend | Kind::LetIn => Ok(Vec::new()),
    }
}

/// Returns the outcome for an action that would affect no user.
fn nobody(lang: Lang, kind: Kind, whom: &Whom) -> Outcome {
    Outcome::bad(match (kind, whom) {
        (_, Whom::These(ids)) if ids.is_empty() => lang.text("people-none-chosen"),
        (Kind::Suspend, _) => lang.text("people-none-to-suspend"),
        (Kind::LetIn, _) => lang.text("people-none-to-let-in"),
        _ => lang.text("people-gone"),
    })
}

/// Confirms, applies or undoes a bulk action.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let (lang, form) = (visitor.lang(), visitor.form());
    let back = Back::of(form);
    if let Some(were) = form.get("were") {
        let outcome = bring_back(&visitor, were).await?;
        return visitor.tell(&back.href(), outcome).await;
    }
    let (whom, kind) = (Whom::of(form), Kind::of(form).ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?);
    let after = form.get("from").and_then(|id| UserId::parse(id).ok());
    let found = find(&visitor, &whom, kind, after).await?;
    if found.ids.is_empty() {
        return visitor.tell(&back.href(), nobody(lang, kind, &whom)).await;
    }
    let agreed = !visitor.only_shows() && visitor.is_sure(&found.sure(kind));
    let act = match act(&visitor, kind, agreed).await? {
        Ok(act) if agreed || (!visitor.only_shows() && !ask::is_needed(kind, found.ids.len())) => act,
        other => {
            let about = form.get("about").map(str::to_owned);
            let inputs = if about.is_some() { Vec::new() } else { inputs(&visitor, kind).await? };
            let faults = other.err().unwrap_or_default();
            let done = Vec::new();
            return ask::ask(&visitor, Asked { kind, whom, back, found, after, about, inputs, faults, done }).await;
        }
    };
    let done = run::all(&visitor, &found.ids, act).await?;
    let (last, outcome) = (done.last(), done.outcome(&visitor, act, &back).await?);
    // The time limit may have been reached: offer to continue with the remaining users.
    if last.map(|id| id.0) != found.ids.last().copied() {
        let found = find(&visitor, &whom, kind, last).await?;
        if !found.ids.is_empty() {
            let (about, inputs, faults, done) = (Some(act.about()), Vec::new(), Faults::none(), outcome.words);
            let asked = Asked { kind, whom, back, found, after: last, about, inputs, faults, done };
            return ask::ask(&visitor, asked).await;
        }
    }
    visitor.tell(&back.href(), outcome).await
}

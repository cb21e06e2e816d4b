//! Chooses the indexes that find the resources a filter can match.

use super::resolve::{Filter, Term};
use super::syntax::Op;
use crate::path::Place;

/// An index lookup. Its results include every resource that matches the filter, and possibly others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lookup {
    /// A resource by ID.
    Id(String),
    /// Resources by the provisioning client's external ID.
    ExternalId(String),
    /// A user by folded user name.
    UserName(String),
    /// Users by folded email address.
    Email(String),
    /// The users in a group.
    InGroup(String),
    /// The groups that have a given member.
    WithMember(String),
}

/// Returns the index lookups that cover a filter, if there are any. An `and` needs a lookup for any one operand; an
/// `or` needs one for every operand.
#[must_use]
pub fn lookups(filter: &Filter) -> Option<Vec<Lookup>> {
    match filter {
        Filter::And(all) => all.iter().find_map(lookups),
        Filter::Or(all) => all.iter().map(lookups).collect::<Option<Vec<_>>>().map(|all| all.concat()),
        Filter::Compare(term, Op::Eq, wanted) => lookup(term, wanted.as_text()?).map(|one| vec![one]),
        Filter::Within(place, inner) => {
            // A multi-valued attribute matches if any of its values does.
            let Filter::Compare(term, Op::Eq, wanted) = conjunct(inner)? else { return None };
            let term = Term { place: Some(*place), sub: term.sub };
            lookup(&term, wanted.as_text()?).map(|one| vec![one])
        }
        Filter::Never => Some(Vec::new()),
        Filter::Not(_) | Filter::Compare(..) | Filter::Present(_) => None,
    }
}

/// Returns the IDs of the members that a filter refers to, if it refers to members only by ID. No other member then
/// needs to be read to evaluate the filter. Returns `None` if the filter may depend on any member.
pub(crate) fn members_named(filter: &Filter) -> Option<Vec<String>> {
    let is_members = |place: &Place| place.is("members");
    match filter {
        Filter::And(all) | Filter::Or(all) => {
            all.iter().map(members_named).collect::<Option<Vec<_>>>().map(|all| all.concat())
        }
        Filter::Not(one) => members_named(one),
        Filter::Compare(Term { place: Some(place), sub: Some(sub) }, Op::Eq | Op::Ne, wanted) if is_members(place) => {
            if sub.name == "value" {
                wanted.as_text().map(|id| vec![id.to_owned()])
            } else {
                None
            }
        }
        Filter::Within(place, _) if is_members(place) => {
            let ids = lookups(filter)?.into_iter().map(|lookup| match lookup {
                Lookup::WithMember(id) => Some(id),
                _ => None,
            });
            ids.collect()
        }
        Filter::Compare(Term { place: Some(place), .. }, ..) | Filter::Present(Term { place: Some(place), .. })
            if is_members(place) =>
        {
            None
        }
        Filter::Compare(..) | Filter::Present(_) | Filter::Within(..) | Filter::Never => Some(Vec::new()),
    }
}

/// Finds an equality on `value` that must hold for the filter to match.
fn conjunct(filter: &Filter) -> Option<&Filter> {
    match filter {
        Filter::And(all) => all.iter().find_map(conjunct),
        Filter::Compare(term, Op::Eq, _) if term.sub.is_some_and(|sub| sub.name == "value") => Some(filter),
        _ => None,
    }
}

fn lookup(term: &Term, text: &str) -> Option<Lookup> {
    let place = term.place.filter(|place| place.extension.is_none())?;
    let make = match (place.attribute.name, term.sub.map(|sub| sub.name)) {
        ("id", None) => Lookup::Id,
        ("externalId", None) => Lookup::ExternalId,
        ("userName", None) => Lookup::UserName,
        ("emails", Some("value")) => Lookup::Email,
        ("groups", Some("value")) => Lookup::InGroup,
        ("members", Some("value")) => Lookup::WithMember,
        _ => return None,
    };
    Some(make(text.to_owned()))
}

//! Chooses the indexes that find the resources a filter can match.

use super::resolve::{Filter, FilterTerm};
use super::syntax::CompareOp;
use crate::path::AttributeSlot;

/// An index lookup. Its results include every resource that matches the filter, and possibly others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IndexLookup {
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
pub fn index_lookups(filter: &Filter) -> Option<Vec<IndexLookup>> {
    match filter {
        Filter::And(filters) => filters.iter().find_map(index_lookups),
        Filter::Or(filters) => {
            filters.iter().map(index_lookups).collect::<Option<Vec<_>>>().map(|filters| filters.concat())
        }
        Filter::Compare(term, CompareOp::Eq, operand) => {
            lookup_for_term(term, operand.as_text()?).map(|lookup| vec![lookup])
        }
        Filter::ValuePath(slot, inner) => {
            // A multi-valued attribute matches if any of its values does.
            let Filter::Compare(term, CompareOp::Eq, operand) = find_value_equality(inner)? else { return None };
            let term = FilterTerm { slot: Some(*slot), sub_attribute: term.sub_attribute };
            lookup_for_term(&term, operand.as_text()?).map(|lookup| vec![lookup])
        }
        Filter::Never => Some(Vec::new()),
        Filter::Not(_) | Filter::Compare(..) | Filter::Present(_) => None,
    }
}

/// Returns the IDs of the members that a filter refers to, if it refers to members only by ID. No other member then
/// needs to be read to evaluate the filter. Returns `None` if the filter may depend on any member.
pub(crate) fn referenced_member_ids(filter: &Filter) -> Option<Vec<String>> {
    let is_members = |slot: &AttributeSlot| slot.is_core("members");
    match filter {
        Filter::And(filters) | Filter::Or(filters) => {
            filters.iter().map(referenced_member_ids).collect::<Option<Vec<_>>>().map(|filters| filters.concat())
        }
        Filter::Not(inner) => referenced_member_ids(inner),
        Filter::Compare(
            FilterTerm { slot: Some(slot), sub_attribute: Some(sub) },
            CompareOp::Eq | CompareOp::Ne,
            operand,
        ) if is_members(slot) => {
            if sub.name == "value" {
                operand.as_text().map(|id| vec![id.to_owned()])
            } else {
                None
            }
        }
        Filter::ValuePath(slot, _) if is_members(slot) => {
            let ids = index_lookups(filter)?.into_iter().map(|lookup| match lookup {
                IndexLookup::WithMember(id) => Some(id),
                _ => None,
            });
            ids.collect()
        }
        Filter::Compare(FilterTerm { slot: Some(slot), .. }, ..)
        | Filter::Present(FilterTerm { slot: Some(slot), .. })
            if is_members(slot) =>
        {
            None
        }
        Filter::Compare(..) | Filter::Present(_) | Filter::ValuePath(..) | Filter::Never => Some(Vec::new()),
    }
}

/// Finds an equality on `value` that must hold for the filter to match.
fn find_value_equality(filter: &Filter) -> Option<&Filter> {
    match filter {
        Filter::And(filters) => filters.iter().find_map(find_value_equality),
        Filter::Compare(term, CompareOp::Eq, _) if term.sub_attribute.is_some_and(|sub| sub.name == "value") => {
            Some(filter)
        }
        _ => None,
    }
}

fn lookup_for_term(term: &FilterTerm, text: &str) -> Option<IndexLookup> {
    let slot = term.slot.filter(|slot| slot.extension.is_none())?;
    let constructor = match (slot.attribute.name, term.sub_attribute.map(|sub| sub.name)) {
        ("id", None) => IndexLookup::Id,
        ("externalId", None) => IndexLookup::ExternalId,
        ("userName", None) => IndexLookup::UserName,
        ("emails", Some("value")) => IndexLookup::Email,
        ("groups", Some("value")) => IndexLookup::InGroup,
        ("members", Some("value")) => IndexLookup::WithMember,
        _ => return None,
    };
    Some(constructor(text.to_owned()))
}

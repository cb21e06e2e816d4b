//! A field by which a page asks for a group.
//!
//! Whoever has a few groups to choose from sees them all. Others type the full name; where that is none, they choose among some that
//! hold what they typed. No page lists all groups.
//!
//! A page draws [`inputs`] as it draws its other fields, and reads with [`chosen`] what was sent.

use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::listing::{Found, OfRealm};
use woad_identity::text::trimmed;
use woad_ui::error::PageError;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::visitor::Visitor;

pub(crate) use super::reach::Reach;

/// Groups among which somebody chooses by looking at them.
const FEW: usize = 10;
/// Stands behind the field's name in the name of the one for groups that may be meant.
const ALIKE: &str = "-alike";

/// What somebody chose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Chosen {
    /// They left the field empty.
    Nothing,
    /// This group.
    Group {
        /// Its id.
        id: GroupId,
        /// `a/b/c`.
        full_name: String,
    },
    /// There is no group of this name that they could choose. The page says so at the field, with `tree-unknown`.
    Unknown,
}

/// The text that a form has for the field of this name.
fn typed<'a>(visitor: &'a Visitor, id: &str) -> &'a str {
    let (form, alike) = (visitor.form(), format!("{id}{ALIKE}"));
    trimmed(form.get(&alike).or_else(|| form.get(id)).unwrap_or_default()).trim_matches('/')
}

/// Reads the field of this name, for somebody who may choose among these.
pub(crate) async fn chosen(visitor: &Visitor, id: &str, among: &Reach) -> Result<Chosen, PageError> {
    let text = typed(visitor, id);
    if text.is_empty() {
        return Ok(Chosen::Nothing);
    }
    let found = visitor.lists(Right::ReadGroups, |seen, lists| {
        let group = seen.group_by_full_name(text)?.map(|group| group.key.1).filter(|id| among.has(lists, *id));
        Ok(group.and_then(|id| Some(Chosen::Group { id, full_name: lists.group_name(&id.0)? })))
    });
    Ok(found.await?.unwrap_or(Chosen::Unknown))
}

/// The field, as it is drawn: with what was typed in it, and with the groups that may be meant. `field` is a line of text whose value
/// is a full name.
pub(crate) async fn inputs(visitor: &Visitor, field: Input, among: &Reach) -> Result<Vec<Input>, PageError> {
    let (lang, is_sent) = (visitor.lang(), !visitor.form().parameters().is_empty());
    let text = if is_sent { typed(visitor, &field.id).to_owned() } else { field.value.clone() };
    let names = |lists: &OfRealm, found: &Found| -> Vec<String> {
        found.ids.iter().filter_map(|id| lists.group_name(id)).collect()
    };
    let (few, is_known, alike, total) = visitor
        .lists(Right::ReadGroups, |seen, lists| {
            let all = among.search(lists, "", 0..FEW);
            if all.total <= FEW {
                return Ok((Some(names(lists, &all)), true, Vec::new(), 0));
            }
            if text.is_empty() || seen.group_by_full_name(&text)?.is_some_and(|group| among.has(lists, group.key.1)) {
                return Ok((None, true, Vec::new(), 0));
            }
            let mut found = among.search(lists, &text, 0..FEW);
            if found.total == 0 {
                // They may have mistaken what is above it.
                found = among.search(lists, text.rsplit('/').next().unwrap_or_default(), 0..FEW);
            }
            Ok((None, false, names(lists, &found), found.total))
        })
        .await?;
    if let Some(few) = few.filter(|few| !few.is_empty()) {
        // Nobody takes the first of several by not looking.
        let none = match (field.required, few.len()) {
            (true, 1) => None,
            (true, _) => Some(Choice::new("", lang.text("tree-choose"))),
            (false, _) => Some(Choice::new("", lang.text("tree-none-chosen"))),
        };
        let choices = none.into_iter().chain(few.into_iter().map(|name| Choice::new(name.clone(), name)));
        return Ok(vec![Input { typed: Typed::Select(choices.collect()), value: text, hint: String::new(), ..field }]);
    }
    let hint = if field.hint.is_empty() { lang.text("tree-choose-hint") } else { field.hint.clone() };
    let id = format!("{}{ALIKE}", field.id);
    let mut all = vec![Input { value: text, hint, max: 512, ..field }];
    if !is_known && !alike.is_empty() {
        let more = total.saturating_sub(alike.len());
        let hint = if more == 0 { String::new() } else { lang.with("tree-alike-more", "number", lang.number(more)) };
        let choices = alike.into_iter().map(|name| Choice::new(name.clone(), name)).collect();
        all.push(Input { typed: Typed::Radio(choices), hint, ..Input::line(&id, lang.text("tree-alike"), "off") });
    }
    Ok(all)
}

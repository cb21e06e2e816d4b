//! A form input for selecting a group.
//!
//! A user with only a few groups to choose from sees them all. Other users type the full name; if no group has that
//! name, they choose among groups whose names contain the text. No page lists all groups.
//!
//! A page renders [`inputs`] like its other fields and reads the submitted value with [`chosen`].

use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::listing::{Found, OfRealm};
use woad_identity::text::trimmed;
use woad_ui::error::PageError;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::visitor::Visitor;

pub(crate) use super::reach::Reach;

/// The maximum number of groups offered as options.
const FEW: usize = 10;
/// Appended to the field's name to form the name of its candidate selector.
const ALIKE: &str = "-alike";

/// The submitted value of a group picker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Chosen {
    /// The field was left empty.
    Nothing,
    /// A group was selected.
    Group {
        /// The group's ID.
        id: GroupId,
        /// The full path, such as `a/b/c`.
        full_name: String,
    },
    /// No selectable group has this name. The page reports this at the field with the message `tree-unknown`.
    Unknown,
}

/// Returns the text submitted for the field `id`.
fn typed<'a>(visitor: &'a Visitor, id: &str) -> &'a str {
    let (form, alike) = (visitor.form(), format!("{id}{ALIKE}"));
    trimmed(form.get(&alike).or_else(|| form.get(id)).unwrap_or_default()).trim_matches('/')
}

/// Parses the field `id`, accepting only the groups in `among`.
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

/// Builds the picker's inputs, with the submitted text and any candidate groups. `field` is a text input whose value is
/// a full group name.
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
                // The parent path may be wrong, so search for the last segment only.
                found = among.search(lists, text.rsplit('/').next().unwrap_or_default(), 0..FEW);
            }
            Ok((None, false, names(lists, &found), found.total))
        })
        .await?;
    if let Some(few) = few.filter(|few| !few.is_empty()) {
        // Start with an empty option, so that the first of several groups is not selected by accident.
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

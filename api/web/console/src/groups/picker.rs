//! A form input for selecting a group.
//!
//! A user with only a few groups to choose from sees them all. Other users type the full name; if no group has that
//! name, they choose among groups whose names contain the text. No page lists all groups.
//!
//! A page renders [`build_inputs`] like its other fields and reads the submitted value with [`parse_selection`].

use woad_identity::GroupId;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::listing::{RealmLists, SearchResults};
use woad_identity::text::trim;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::input::{FormInput, InputChoice, InputKind};

pub(crate) use super::visibility::GroupScope;

/// The maximum number of groups offered as options.
const MAX_OPTIONS: usize = 10;
/// Appended to the field's name to form the name of its candidate selector.
const CANDIDATE_SUFFIX: &str = "-alike";

/// The submitted value of a group picker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GroupSelection {
    /// The field was left empty.
    Empty,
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
fn submitted_text<'a>(request: &'a AuthenticatedRequest, id: &str) -> &'a str {
    let form = request.form();
    let candidates = format!("{id}{CANDIDATE_SUFFIX}");
    trim(form.get(&candidates).or_else(|| form.get(id)).unwrap_or_default()).trim_matches('/')
}

/// Parses the field `id`, accepting only the groups in `scope`.
pub(crate) async fn parse_selection(
    request: &AuthenticatedRequest,
    id: &str,
    scope: &GroupScope,
) -> Result<GroupSelection, PageError> {
    let text = submitted_text(request, id);
    if text.is_empty() {
        return Ok(GroupSelection::Empty);
    }
    let selection = request.read_listings(Permission::ReadGroups, |reader, lists| {
        let group = reader.group_by_full_name(text)?.map(|group| group.id()).filter(|id| scope.contains(lists, *id));
        Ok(group.and_then(|id| Some(GroupSelection::Group { id, full_name: lists.group_name(&id.0)? })))
    });
    Ok(selection.await?.unwrap_or(GroupSelection::Unknown))
}

/// Builds the picker's inputs, with the submitted text and any candidate groups. `field` is a text input whose value is
/// a full group name.
pub(crate) async fn build_inputs(
    request: &AuthenticatedRequest,
    field: FormInput,
    scope: &GroupScope,
) -> Result<Vec<FormInput>, PageError> {
    let lang = request.lang();
    let is_submitted = !request.form().parameters().is_empty();
    let text = if is_submitted { submitted_text(request, &field.id).to_owned() } else { field.value.clone() };
    let group_names = |lists: &RealmLists, results: &SearchResults| -> Vec<String> {
        results.ids.iter().filter_map(|id| lists.group_name(id)).collect()
    };
    let (options, is_known, candidates, total) = request
        .read_listings(Permission::ReadGroups, |reader, lists| {
            let all_groups = scope.search(lists, "", 0..MAX_OPTIONS);
            if all_groups.total <= MAX_OPTIONS {
                return Ok((Some(group_names(lists, &all_groups)), true, Vec::new(), 0));
            }
            if text.is_empty()
                || reader.group_by_full_name(&text)?.is_some_and(|group| scope.contains(lists, group.id()))
            {
                return Ok((None, true, Vec::new(), 0));
            }
            let mut results = scope.search(lists, &text, 0..MAX_OPTIONS);
            if results.total == 0 {
                // The parent path may be wrong, so search for the last segment only.
                results = scope.search(lists, text.rsplit('/').next().unwrap_or_default(), 0..MAX_OPTIONS);
            }
            Ok((None, false, group_names(lists, &results), results.total))
        })
        .await?;
    if let Some(options) = options.filter(|options| !options.is_empty()) {
        // Start with an empty option, so that the first of several groups is not selected by accident.
        let placeholder = match (field.required, options.len()) {
            (true, 1) => None,
            (true, _) => Some(InputChoice::new("", lang.text("tree-choose"))),
            (false, _) => Some(InputChoice::new("", lang.text("tree-none-chosen"))),
        };
        let choices =
            placeholder.into_iter().chain(options.into_iter().map(|name| InputChoice::new(name.clone(), name)));
        return Ok(vec![FormInput {
            kind: InputKind::Select(choices.collect()),
            value: text,
            hint: String::new(),
            ..field
        }]);
    }
    let hint = if field.hint.is_empty() { lang.text("tree-choose-hint") } else { field.hint.clone() };
    let id = format!("{}{CANDIDATE_SUFFIX}", field.id);
    let mut inputs = vec![FormInput { value: text, hint, max_length: 512, ..field }];
    if !is_known && !candidates.is_empty() {
        let hidden_count = total.saturating_sub(candidates.len());
        let hint = if hidden_count == 0 {
            String::new()
        } else {
            lang.with("tree-alike-more", "number", lang.format_number(hidden_count))
        };
        let choices = candidates.into_iter().map(|name| InputChoice::new(name.clone(), name)).collect();
        inputs.push(FormInput {
            kind: InputKind::Radio(choices),
            hint,
            ..FormInput::single_line(&id, lang.text("tree-alike"), "off")
        });
    }
    Ok(inputs)
}

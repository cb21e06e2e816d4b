//! The form for a scope policy.

use woad_http::Form;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::text::{to_single_line, trim};
use woad_identity::tokens::scope::InvalidScopeError;
use woad_identity::tokens::scope_policy::{
    CreatePolicyError, InvalidPolicyError, MAX_DESCRIPTION, MatchingPolicy, PolicyFields, PolicyRule, PolicyScopeError,
    UserSelector,
};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::picker::PickerKind;

use super::scope_policies::selector_kind;
use crate::picker;
use crate::scope_input::split_scopes;

pub(super) const RULE: &str = "rule";
pub(super) const FOR: &str = "for";
pub(super) const GROUP: &str = "for-group";
pub(super) const USER: &str = "for-user";
/// The field in which the form of release 0.3 specifies either a group or a user.
const LEGACY_SUBJECT: &str = "whom";
pub(super) const SCOPES: &str = "lines-scopes";
/// The field with which an undo button says that each line of [`SCOPES`] is exactly one scope.
pub(super) const VERBATIM: &str = "verbatim";
pub(super) const MATCHING: &str = "matching";
pub(super) const NOTE: &str = "note";
pub(super) const ATTRIBUTE: &str = "attribute";
pub(super) const BLOCK_PARENTS: &str = "block-parents";

/// Returns the submitted value of [`GROUP`] or [`USER`].
fn submitted_subject<'a>(form: &'a Form, field: &str) -> &'a str {
    let legacy = form.get(LEGACY_SUBJECT).filter(|_| (form.get(FOR) == Some("person")) == (field == USER));
    trim(form.get(field).or(legacy).unwrap_or_default())
}

/// Builds a group of radio buttons.
fn radio_input(id: &str, label: String, value: &str, choices: Vec<InputChoice>) -> FormInput {
    FormInput { kind: InputKind::Radio(choices), value: value.to_owned(), ..FormInput::single_line(id, label, "off") }
}

/// Builds the input that chooses between permit and deny.
pub(super) fn rule_input(lang: Lang, value: PolicyRule) -> FormInput {
    let hint = lang.text("policy-rule-deny-hint");
    let choices = vec![
        InputChoice::new(PolicyRule::Permit.name(), lang.text("policy-rule-permit")),
        InputChoice { hint, ..InputChoice::new(PolicyRule::Deny.name(), lang.text("policy-rule-deny")) },
    ];
    radio_input(RULE, lang.text("policy-rule"), value.name(), choices)
}

/// Builds the inputs for the scopes and their matching mode.
pub(super) fn scope_inputs(lang: Lang, matching: MatchingPolicy, scopes: &[String]) -> [FormInput; 2] {
    let choice = |matching: MatchingPolicy, label_key: &str, hint_key: &str| {
        let hint = if hint_key.is_empty() { String::new() } else { lang.text(hint_key) };
        InputChoice { hint, ..InputChoice::new(matching.name(), lang.text(label_key)) }
    };
    let choices = vec![
        choice(MatchingPolicy::Equal, "policy-matching-equal", ""),
        choice(MatchingPolicy::Path, "policy-matching-path", "policy-matching-path-hint"),
        choice(MatchingPolicy::Regexp, "policy-matching-pattern", "policy-matching-pattern-hint"),
    ];
    let lines = FormInput {
        kind: InputKind::TextArea,
        value: scopes.join("\n"),
        hint: lang.text("policy-scopes-hint"),
        required: false,
        max_length: 40_000,
        ..FormInput::single_line(SCOPES, lang.text("policy-scopes"), "off")
    };
    [lines, radio_input(MATCHING, lang.text("policy-matching"), matching.name(), choices)]
}

/// Builds the input for the administrators' note on a policy.
pub(super) fn note_input(lang: Lang, value: &str) -> FormInput {
    let hint = lang.text("policy-note-hint");
    FormInput { hint, max_length: MAX_DESCRIPTION, ..FormInput::from_stored(NOTE, lang.text("policy-note"), value) }
}

/// Builds the form's inputs from the stored policy and the name of its group or user, then applies any submitted
/// values.
pub(super) fn build_inputs(lang: Lang, form: &Form, stored: Option<(&PolicyFields, String)>) -> Vec<FormInput> {
    let fallback = PolicyFields::permit_all();
    let (fields, selected, subject_name) = match stored {
        Some((fields, subject_name)) => (fields, selector_kind(fields.selector), subject_name),
        // Default to a group, so that no policy applies to all users by accident.
        None => (&fallback, "group", String::new()),
    };
    let subject_kinds =
        [("everybody", "policy-for-all-users"), ("group", "policy-for-group"), ("person", "policy-for-user")];
    let subject_kinds = subject_kinds.map(|(value, label_key)| InputChoice::new(value, lang.text(label_key))).into();
    let subjects = [
        (GROUP, "group", "policy-group", PickerKind::Group),
        (USER, "person", "policy-explain-user", PickerKind::User),
    ];
    let subjects = subjects.map(|(id, selector, label_key, kind)| {
        let is_stored = form.parameters().is_empty() && selector == selected;
        let value = if is_stored { subject_name.clone() } else { submitted_subject(form, id).to_owned() };
        FormInput { value, ..FormInput::single_line(id, lang.text(label_key), "off") }.into_picker(kind)
    });
    let [scopes, matching] = scope_inputs(lang, fields.matching, fields.scopes.as_deref().unwrap_or_default());
    let selected = radio_input(FOR, lang.text("policy-for"), selected, subject_kinds);
    let attribute = FormInput {
        value: format_condition(fields),
        hint: lang.text("policy-attribute-hint"),
        required: false,
        max_length: 400,
        ..FormInput::single_line(ATTRIBUTE, lang.text("policy-attribute"), "off")
    };
    let block_parents = FormInput {
        kind: InputKind::Checkbox,
        value: block_parents_value(fields),
        hint: lang.text("policy-block-parents-hint"),
        required: false,
        ..FormInput::single_line(BLOCK_PARENTS, lang.text("policy-block-parents"), "off")
    };
    let refill = |input: FormInput| input.with_submitted(form);
    let details = [scopes, matching, block_parents, attribute, note_input(lang, &fields.description)].map(refill);
    [rule_input(lang, fields.rule), selected].map(refill).into_iter().chain(subjects).chain(details).collect()
}

/// Parses the submitted scopes, separated by line breaks or spaces. Patterns may contain spaces and are split by line
/// only. `None` means all scopes.
pub(super) fn parse_scopes(
    lang: Lang,
    form: &Form,
    matching: MatchingPolicy,
    stored: &[String],
) -> Result<Option<Vec<String>>, FormErrors> {
    let is_split_by_line = matching == MatchingPolicy::Regexp || form.has(VERBATIM);
    let mut scopes = Vec::new();
    for line in form.get(SCOPES).unwrap_or_default().lines().map(trim).filter(|line| !line.is_empty()) {
        let parts = if is_split_by_line { Some(vec![line]) } else { split_scopes(line, stored) };
        let parts = parts.ok_or_else(|| FormErrors::single(SCOPES, lang.text("policy-ambiguous-scopes")))?;
        // A line of only separators must not yield an empty list, which means all scopes.
        scopes.extend(if parts.is_empty() { vec![line] } else { parts });
    }
    Ok((!scopes.is_empty()).then(|| scopes.into_iter().map(str::to_owned).collect()))
}

/// Resolves the user or group to which the submitted policy applies.
async fn parse_selector(request: &AuthenticatedRequest) -> Result<Result<UserSelector, FormErrors>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let invalid = |field: &'static str, key: &str| FormErrors::single(field, lang.text(key));
    let chosen = match form.get(FOR) {
        Some("everybody") => None,
        Some("group") => Some(GROUP),
        Some("person") => Some(USER),
        _ => return Ok(Err(invalid(FOR, "policy-choose"))),
    };
    let is_surplus = |field: &&str| Some(*field) != chosen && !submitted_subject(form, field).is_empty();
    if let Some(field) = [GROUP, USER].into_iter().find(is_surplus) {
        return Ok(Err(invalid(field, "policy-both")));
    }
    let Some(field) = chosen else { return Ok(Ok(UserSelector::AllUsers)) };
    let name = submitted_subject(form, field);
    let selector = request.read(|view| {
        let reader = request.authorize_read(view, Permission::Administer)?;
        Ok(match field {
            _ if name.is_empty() => None,
            GROUP => picker::find_group(reader, name)?.map(|group| UserSelector::Group(group.id())),
            _ => picker::find_user(reader, name)?.map(|user| UserSelector::Account(user.id())),
        })
    });
    Ok(selector.await?.ok_or_else(|| invalid(field, "policy-no-subject")))
}

/// Parses the policy from the submitted form.
pub(super) async fn parse(
    request: &AuthenticatedRequest,
    stored_scopes: &[String],
) -> Result<Result<PolicyFields, FormErrors>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let rule = form.get(RULE).and_then(PolicyRule::from_name);
    let matching = form.get(MATCHING).and_then(MatchingPolicy::from_name);
    let (selector, mut invalid) = match parse_selector(request).await? {
        Ok(selector) => (Some(selector), FormErrors::empty()),
        Err(invalid) => (None, invalid),
    };
    for (field, is_missing) in [(RULE, rule.is_none()), (MATCHING, matching.is_none())] {
        if is_missing {
            invalid.push(field, lang.text("policy-choose"));
        }
    }
    let (Some(rule), Some(matching), Some(selector)) = (rule, matching, selector) else { return Ok(Err(invalid)) };
    let description = trim(form.get(NOTE).unwrap_or_default()).to_owned();
    let attribute =
        form.get(ATTRIBUTE).map(trim).filter(|text| !text.is_empty()).map(PolicyFields::parse_attribute_condition);
    let scopes = match parse_scopes(lang, form, matching, stored_scopes) {
        Ok(scopes) => scopes,
        Err(invalid) => return Ok(Err(invalid)),
    };
    let block_parents = form.get(BLOCK_PARENTS) == Some("true");
    Ok(Ok(PolicyFields { description, rule, matching, selector, attribute, scopes, block_parents }))
}

/// Returns the value of the [`BLOCK_PARENTS`] checkbox.
pub(super) fn block_parents_value(fields: &PolicyFields) -> String {
    if fields.block_parents { "true".to_owned() } else { String::new() }
}

/// Formats the attribute that a policy requires as `name=value`.
pub(super) fn format_condition(fields: &PolicyFields) -> String {
    fields.attribute.as_ref().map_or_default(|(name, value)| format!("{name}={value}"))
}

/// Returns the error message for an invalid scope.
pub(super) fn scope_error_message(lang: Lang, scope: &str, error: PolicyScopeError) -> String {
    let key = match error {
        PolicyScopeError::MissingPath | PolicyScopeError::Scope(InvalidScopeError::Path) => "policy-bad-path",
        PolicyScopeError::Pattern(_) => "policy-bad-pattern",
        PolicyScopeError::TooLong | PolicyScopeError::Empty | PolicyScopeError::Scope(_) => "policy-bad-scope",
    };
    lang.with(key, "scope", to_single_line(scope, 80))
}

/// Converts a domain error to form errors.
pub(super) fn to_form_errors(lang: Lang, fields: &PolicyFields, error: &CreatePolicyError) -> FormErrors {
    let (field, key) = match error {
        CreatePolicyError::UserNotFound => (USER, "policy-no-user"),
        CreatePolicyError::GroupNotFound => (GROUP, "policy-no-group"),
        CreatePolicyError::Duplicate(_) => (SCOPES, "policy-same"),
        CreatePolicyError::TooMany | CreatePolicyError::TooManyPatterns => (SCOPES, "policy-too-many"),
        CreatePolicyError::Invalid(InvalidPolicyError::Description(_)) => (NOTE, "policy-bad-note"),
        CreatePolicyError::Invalid(InvalidPolicyError::EmptyScopes | InvalidPolicyError::ScopesRequired(_)) => {
            (SCOPES, "policy-scopes-needed")
        }
        CreatePolicyError::Invalid(InvalidPolicyError::Attribute) => (ATTRIBUTE, "policy-attribute-hint"),
        CreatePolicyError::Invalid(InvalidPolicyError::AttributeNeedsUpgrade) => (ATTRIBUTE, "denied-too-early"),
        CreatePolicyError::Invalid(InvalidPolicyError::BlockParentsNotApplicable) => {
            (BLOCK_PARENTS, "policy-block-parents-unfit")
        }
        CreatePolicyError::Invalid(InvalidPolicyError::BlockParentsNeedsUpgrade) => (BLOCK_PARENTS, "denied-too-early"),
        CreatePolicyError::Invalid(InvalidPolicyError::TooManyScopes) => (SCOPES, "policy-too-many-scopes"),
        CreatePolicyError::Invalid(InvalidPolicyError::Scope { index: place, error: failure }) => {
            let scope = fields.scopes.as_ref().and_then(|scopes| scopes.get(*place)).map_or("", String::as_str);
            return FormErrors::single(SCOPES, scope_error_message(lang, scope, *failure));
        }
    };
    FormErrors::single(field, lang.text(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_of_only_separators_does_not_mean_all_scopes() {
        let form = Form::parse(b"lines-scopes=,").unwrap();
        assert_eq!(parse_scopes(Lang::En, &form, MatchingPolicy::Equal, &[]), Ok(Some(vec![",".to_owned()])));
    }
}

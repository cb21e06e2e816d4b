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

use super::lookup::{self, NameMatch, with_candidates};
use super::scope_policies::selector_kind;

pub(super) const RULE: &str = "rule";
pub(super) const FOR: &str = "for";
pub(super) const SUBJECT: &str = "whom";
pub(super) const SCOPES: &str = "lines-scopes";
pub(super) const MATCHING: &str = "matching";
pub(super) const NOTE: &str = "note";
pub(super) const ATTRIBUTE: &str = "attribute";
pub(super) const BLOCK_PARENTS: &str = "block-parents";

/// The validation errors of a submitted policy form.
#[derive(Default)]
pub(super) struct PolicyFormError {
    pub(super) errors: FormErrors,
    /// The users or groups that an ambiguous name may refer to.
    pub(super) choices: Vec<InputChoice>,
}

impl From<FormErrors> for PolicyFormError {
    fn from(errors: FormErrors) -> Self {
        Self { errors, choices: Vec::new() }
    }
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
pub(super) fn build_inputs(
    lang: Lang,
    form: &Form,
    stored: Option<(&PolicyFields, String)>,
    choices: &[InputChoice],
) -> Vec<FormInput> {
    let fallback = PolicyFields::permit_all();
    let (fields, selected, subject_name) = match stored {
        Some((fields, subject_name)) => (fields, selector_kind(fields.selector), subject_name),
        // Default to a group, so that no policy applies to all users by accident.
        None => (&fallback, "group", String::new()),
    };
    let subject_kinds =
        [("everybody", "policy-for-all-users"), ("group", "policy-for-group"), ("person", "policy-for-user")];
    let subject_kinds = subject_kinds.map(|(value, label_key)| InputChoice::new(value, lang.text(label_key))).into();
    let subject = FormInput {
        value: subject_name,
        hint: lang.text("policy-subject-hint"),
        required: false,
        max_length: 512,
        ..FormInput::single_line(SUBJECT, lang.text("policy-subject"), "off")
    };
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
    let form_inputs = [
        rule_input(lang, fields.rule),
        selected,
        subject,
        attribute,
        scopes,
        matching,
        block_parents,
        note_input(lang, &fields.description),
    ];
    let form_inputs = form_inputs.map(|input| input.with_submitted(form));
    let add_candidates = |input: FormInput| {
        let is_name = input.id == SUBJECT;
        if is_name {
            with_candidates(lang, lookup::with_submitted_name(input, form), choices.to_vec())
        } else {
            vec![input]
        }
    };
    form_inputs.into_iter().flat_map(add_candidates).collect()
}

/// Parses the submitted scopes, separated by line breaks or spaces. Patterns may contain spaces and are split by line
/// only. `None` means all scopes.
pub(super) fn parse_scopes(form: &Form, matching: MatchingPolicy) -> Option<Vec<String>> {
    let lines = form.get(SCOPES).unwrap_or_default().lines().map(trim).filter(|line| !line.is_empty());
    let scopes: Vec<String> = if matching == MatchingPolicy::Regexp {
        lines.map(str::to_owned).collect()
    } else {
        lines.flat_map(str::split_whitespace).map(str::to_owned).collect()
    };
    (!scopes.is_empty()).then_some(scopes)
}

/// Resolves the user or group to which the submitted policy applies.
async fn parse_selector(request: &AuthenticatedRequest) -> Result<Result<UserSelector, PolicyFormError>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let invalid = |field: &'static str, key: &str| Err(FormErrors::single(field, lang.text(key)).into());
    let subject_name = lookup::submitted_name(form, SUBJECT);
    let is_group = match (form.get(FOR), subject_name) {
        (Some("everybody"), "") => return Ok(Ok(UserSelector::AllUsers)),
        (Some("everybody"), _) => return Ok(invalid(SUBJECT, "policy-both")),
        (Some("group" | "person"), "") => return Ok(invalid(SUBJECT, "policy-no-subject")),
        (Some("group"), _) => true,
        (Some("person"), _) => false,
        _ => return Ok(invalid(FOR, "policy-choose")),
    };
    let name_match = request.read_listings(Permission::Administer, |reader, lists| {
        Ok(if is_group {
            match lookup::resolve_group(reader, lists, subject_name)? {
                NameMatch::Unique(group) => Ok(UserSelector::Group(group.id())),
                NameMatch::Candidates(choices) => Err(choices),
            }
        } else {
            match lookup::resolve_user(reader, lists, subject_name)? {
                NameMatch::Unique(user) => Ok(UserSelector::Account(user.id())),
                NameMatch::Candidates(choices) => Err(choices),
            }
        })
    });
    Ok(name_match.await?.map_err(|choices| {
        let fallback = if is_group { "policy-no-group" } else { "policy-no-user" };
        PolicyFormError {
            errors: FormErrors::single(SUBJECT, lookup::unresolved_message(lang, subject_name, &choices, fallback)),
            choices,
        }
    }))
}

/// Parses the policy from the submitted form.
pub(super) async fn parse(request: &AuthenticatedRequest) -> Result<Result<PolicyFields, PolicyFormError>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let rule = form.get(RULE).and_then(PolicyRule::from_name);
    let matching = form.get(MATCHING).and_then(MatchingPolicy::from_name);
    let (selector, mut invalid) = match parse_selector(request).await? {
        Ok(selector) => (Some(selector), PolicyFormError::default()),
        Err(invalid) => (None, invalid),
    };
    for (field, is_missing) in [(RULE, rule.is_none()), (MATCHING, matching.is_none())] {
        if is_missing {
            invalid.errors.push(field, lang.text("policy-choose"));
        }
    }
    let (Some(rule), Some(matching), Some(selector)) = (rule, matching, selector) else { return Ok(Err(invalid)) };
    let description = trim(form.get(NOTE).unwrap_or_default()).to_owned();
    let attribute =
        form.get(ATTRIBUTE).map(trim).filter(|text| !text.is_empty()).map(PolicyFields::parse_attribute_condition);
    let scopes = parse_scopes(form, matching);
    let block_parents = form.get(BLOCK_PARENTS) == Some("true");
    Ok(Ok(PolicyFields { description, rule, matching, selector, attribute, scopes, block_parents }))
}

/// Returns the value of the [`BLOCK_PARENTS`] checkbox.
pub(super) fn block_parents_value(fields: &PolicyFields) -> String {
    if fields.block_parents { "true".to_owned() } else { String::new() }
}

/// Formats the attribute that a policy requires as `name=value`.
pub(super) fn format_condition(fields: &PolicyFields) -> String {
    fields.attribute.as_ref().map(|(name, value)| format!("{name}={value}")).unwrap_or_default()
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
        CreatePolicyError::UserNotFound => (SUBJECT, "policy-no-user"),
        CreatePolicyError::GroupNotFound => (SUBJECT, "policy-no-group"),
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

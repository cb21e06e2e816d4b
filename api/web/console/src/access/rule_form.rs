//! The form for a scope policy.

use woad_http::Form;
use woad_identity::access::Right;
use woad_identity::policy::{
    CreatePolicyError, InvalidPolicy, MAX_DESCRIPTION, Matching, PolicyFields, PolicyScopeFault, Rule, Selector,
};
use woad_identity::scope::ScopeFault;
use woad_identity::text::{one_line, trimmed};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::find::{self, Found, offering};
use super::policies::kind;

pub(super) const RULE: &str = "rule";
pub(super) const FOR: &str = "for";
pub(super) const WHOM: &str = "whom";
pub(super) const SCOPES: &str = "lines-scopes";
pub(super) const MATCHING: &str = "matching";
pub(super) const NOTE: &str = "note";
pub(super) const ATTRIBUTE: &str = "attribute";
pub(super) const BLOCK_PARENTS: &str = "block-parents";

/// The validation errors of a submitted policy form.
#[derive(Default)]
pub(super) struct Wrong {
    pub(super) faults: Faults,
    /// The users or groups that an ambiguous name may refer to.
    pub(super) choices: Vec<Choice>,
}

impl From<Faults> for Wrong {
    fn from(faults: Faults) -> Self {
        Self { faults, choices: Vec::new() }
    }
}

/// Builds a group of radio buttons.
fn radio(id: &str, label: String, value: &str, choices: Vec<Choice>) -> Input {
    Input { typed: Typed::Radio(choices), value: value.to_owned(), ..Input::line(id, label, "off") }
}

/// Builds the input that chooses between permit and deny.
pub(super) fn rule(lang: Lang, value: Rule) -> Input {
    let hint = lang.text("rules-of-access-rule-deny-hint");
    let choices = vec![
        Choice::new(Rule::Permit.name(), lang.text("rules-of-access-rule-permit")),
        Choice { hint, ..Choice::new(Rule::Deny.name(), lang.text("rules-of-access-rule-deny")) },
    ];
    radio(RULE, lang.text("rules-of-access-rule"), value.name(), choices)
}

/// Builds the inputs for the scopes and their matching mode.
pub(super) fn scopes(lang: Lang, matching: Matching, scopes: &[String]) -> [Input; 2] {
    let choice = |matching: Matching, words: &str, hint: &str| {
        let hint = if hint.is_empty() { String::new() } else { lang.text(hint) };
        Choice { hint, ..Choice::new(matching.name(), lang.text(words)) }
    };
    let choices = vec![
        choice(Matching::Equal, "rules-of-access-matching-equal", ""),
        choice(Matching::Path, "rules-of-access-matching-path", "rules-of-access-matching-path-hint"),
        choice(Matching::Regexp, "rules-of-access-matching-pattern", "rules-of-access-matching-pattern-hint"),
    ];
    let lines = Input {
        typed: Typed::Lines,
        value: scopes.join("\n"),
        hint: lang.text("rules-of-access-scopes-hint"),
        required: false,
        max: 40_000,
        ..Input::line(SCOPES, lang.text("rules-of-access-scopes"), "off")
    };
    [lines, radio(MATCHING, lang.text("rules-of-access-matching"), matching.name(), choices)]
}

/// Builds the input for the administrators' note on a policy.
pub(super) fn note(lang: Lang, value: &str) -> Input {
    let hint = lang.text("rules-of-access-note-hint");
    Input { hint, max: MAX_DESCRIPTION, ..Input::stored(NOTE, lang.text("rules-of-access-note"), value) }
}

/// Builds the form's inputs from the stored policy and the name of its group or user, then applies any submitted
/// values.
pub(super) fn inputs(
    lang: Lang,
    form: &Form,
    stored: Option<(&PolicyFields, String)>,
    choices: &[Choice],
) -> Vec<Input> {
    let none = PolicyFields::permit_all();
    let (fields, selected, named) = match stored {
        Some((fields, named)) => (fields, kind(fields.selector), named),
        // Default to a group, so that no policy applies to all users by accident.
        None => (&none, "group", String::new()),
    };
    let people = [
        ("everybody", "rules-of-access-for-everybody"),
        ("group", "rules-of-access-for-group"),
        ("person", "rules-of-access-for-person"),
    ];
    let people = people.map(|(value, words)| Choice::new(value, lang.text(words))).into();
    let whom = Input {
        value: named,
        hint: lang.text("rules-of-access-whom-hint"),
        required: false,
        max: 512,
        ..Input::line(WHOM, lang.text("rules-of-access-whom"), "off")
    };
    let [scopes, matching] = scopes(lang, fields.matching, fields.scopes.as_deref().unwrap_or_default());
    let selected = radio(FOR, lang.text("rules-of-access-for"), selected, people);
    let attribute = Input {
        value: condition(fields),
        hint: lang.text("rules-of-access-attribute-hint"),
        required: false,
        max: 400,
        ..Input::line(ATTRIBUTE, lang.text("rules-of-access-attribute"), "off")
    };
    let block_parents = Input {
        typed: Typed::Tick,
        value: block_parents_value(fields),
        hint: lang.text("rules-of-access-block-parents-hint"),
        required: false,
        ..Input::line(BLOCK_PARENTS, lang.text("rules-of-access-block-parents"), "off")
    };
    let all = [
        rule(lang, fields.rule),
        selected,
        whom,
        attribute,
        scopes,
        matching,
        block_parents,
        note(lang, &fields.description),
    ];
    let all = all.map(|input| input.typed_in(form));
    let offered = |input: Input| {
        let is_name = input.id == WHOM;
        if is_name { offering(lang, find::typed_in(input, form), choices.to_vec()) } else { vec![input] }
    };
    all.into_iter().flat_map(offered).collect()
}

/// Parses the submitted scopes, separated by line breaks or spaces. Patterns may contain spaces and are split by line
/// only. `None` means all scopes.
pub(super) fn typed_scopes(form: &Form, matching: Matching) -> Option<Vec<String>> {
    let lines = form.get(SCOPES).unwrap_or_default().lines().map(trimmed).filter(|line| !line.is_empty());
    let scopes: Vec<String> = if matching == Matching::Regexp {
        lines.map(str::to_owned).collect()
    } else {
        lines.flat_map(str::split_whitespace).map(str::to_owned).collect()
    };
    (!scopes.is_empty()).then_some(scopes)
}

/// Resolves the user or group to which the submitted policy applies.
async fn selector(visitor: &Visitor) -> Result<Result<Selector, Wrong>, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let wrong = |field: &'static str, key: &str| Err(Faults::one(field, lang.text(key)).into());
    let named = find::named(form, WHOM);
    let is_group = match (form.get(FOR), named) {
        (Some("everybody"), "") => return Ok(Ok(Selector::Everybody)),
        (Some("everybody"), _) => return Ok(wrong(WHOM, "rules-of-access-both")),
        (Some("group" | "person"), "") => return Ok(wrong(WHOM, "rules-of-access-nobody-named")),
        (Some("group"), _) => true,
        (Some("person"), _) => false,
        _ => return Ok(wrong(FOR, "rules-of-access-choose")),
    };
    let found = visitor.lists(Right::Administer, |seen, lists| {
        Ok(if is_group {
            match find::group(seen, lists, named)? {
                Found::One(group) => Ok(Selector::Group(group.key.1)),
                Found::Several(choices) => Err(choices),
            }
        } else {
            match find::user(seen, lists, named)? {
                Found::One(user) => Ok(Selector::Account(user.key.1)),
                Found::Several(choices) => Err(choices),
            }
        })
    });
    Ok(found.await?.map_err(|choices| {
        let none = if is_group { "rules-of-access-no-group" } else { "rules-of-access-no-person" };
        Wrong { faults: Faults::one(WHOM, find::unclear(lang, named, &choices, none)), choices }
    }))
}

/// Parses the policy from the submitted form.
pub(super) async fn read(visitor: &Visitor) -> Result<Result<PolicyFields, Wrong>, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let rule = form.get(RULE).and_then(Rule::by_name);
    let matching = form.get(MATCHING).and_then(Matching::by_name);
    let (selector, mut wrong) = match selector(visitor).await? {
        Ok(selector) => (Some(selector), Wrong::default()),
        Err(wrong) => (None, wrong),
    };
    for (field, is_missing) in [(RULE, rule.is_none()), (MATCHING, matching.is_none())] {
        if is_missing {
            wrong.faults.add(field, lang.text("rules-of-access-choose"));
        }
    }
    let (Some(rule), Some(matching), Some(selector)) = (rule, matching, selector) else { return Ok(Err(wrong)) };
    let description = trimmed(form.get(NOTE).unwrap_or_default()).to_owned();
    let attribute = form.get(ATTRIBUTE).map(trimmed).filter(|text| !text.is_empty()).map(PolicyFields::condition);
    let (scopes, block_parents) = (typed_scopes(form, matching), form.get(BLOCK_PARENTS) == Some("true"));
    Ok(Ok(PolicyFields { description, rule, matching, selector, attribute, scopes, block_parents }))
}

/// Returns the value of the [`BLOCK_PARENTS`] checkbox.
pub(super) fn block_parents_value(fields: &PolicyFields) -> String {
    if fields.block_parents { "true".to_owned() } else { String::new() }
}

/// Formats the attribute that a policy requires as `name=value`.
pub(super) fn condition(fields: &PolicyFields) -> String {
    fields.attribute.as_ref().map(|(name, value)| format!("{name}={value}")).unwrap_or_default()
}

/// Returns the error message for an invalid scope.
pub(super) fn bad_scope(lang: Lang, scope: &str, fault: PolicyScopeFault) -> String {
    let key = match fault {
        PolicyScopeFault::NoPath | PolicyScopeFault::Scope(ScopeFault::Path) => "rules-of-access-bad-path",
        PolicyScopeFault::Pattern(_) => "rules-of-access-bad-pattern",
        PolicyScopeFault::TooLong | PolicyScopeFault::Empty | PolicyScopeFault::Scope(_) => "rules-of-access-bad-scope",
    };
    lang.with(key, "scope", one_line(scope, 80))
}

/// Converts a domain error to form errors.
pub(super) fn refused(lang: Lang, fields: &PolicyFields, error: &CreatePolicyError) -> Faults {
    let (field, key) = match error {
        CreatePolicyError::NoSuchAccount => (WHOM, "rules-of-access-no-person"),
        CreatePolicyError::NoSuchGroup => (WHOM, "rules-of-access-no-group"),
        CreatePolicyError::Duplicate(_) => (SCOPES, "rules-of-access-same"),
        CreatePolicyError::TooMany | CreatePolicyError::TooManyPatterns => (SCOPES, "rules-of-access-too-many"),
        CreatePolicyError::Invalid(InvalidPolicy::Description(_)) => (NOTE, "rules-of-access-bad-note"),
        CreatePolicyError::Invalid(InvalidPolicy::NoScopes | InvalidPolicy::ScopesNeeded(_)) => {
            (SCOPES, "rules-of-access-scopes-needed")
        }
        CreatePolicyError::Invalid(InvalidPolicy::Attribute) => (ATTRIBUTE, "rules-of-access-attribute-hint"),
        CreatePolicyError::Invalid(InvalidPolicy::AttributeTooEarly) => (ATTRIBUTE, "refused-too-early"),
        CreatePolicyError::Invalid(InvalidPolicy::BlockParents) => {
            (BLOCK_PARENTS, "rules-of-access-block-parents-unfit")
        }
        CreatePolicyError::Invalid(InvalidPolicy::BlockParentsTooEarly) => (BLOCK_PARENTS, "refused-too-early"),
        CreatePolicyError::Invalid(InvalidPolicy::TooManyScopes) => (SCOPES, "rules-of-access-too-many-scopes"),
        CreatePolicyError::Invalid(InvalidPolicy::Scope { place, fault }) => {
            let scope = fields.scopes.as_ref().and_then(|scopes| scopes.get(*place)).map_or("", String::as_str);
            return Faults::one(SCOPES, bad_scope(lang, scope, *fault));
        }
    };
    Faults::one(field, lang.text(key))
}

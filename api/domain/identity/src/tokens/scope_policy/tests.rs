use proptest::prelude::*;
use raft_store_core::Revision;

use super::record::ScopePolicy;
use super::*;
use crate::RecordKey as _;
use crate::testing::{root, vo};
use crate::tokens::scope::{InvalidScopeError, Scope};
use crate::tokens::token::testing::{TokenFixture, gid, uid};

const ALL_USERS: UserSelector = UserSelector::AllUsers;

fn setup() -> TokenFixture {
    TokenFixture::with_default_realm("openid")
}

fn fields(rule: PolicyRule, matching: MatchingPolicy, scopes: &[&str]) -> PolicyFields {
    let scopes = Some(scopes.iter().map(|&scope| scope.to_owned()).collect());
    PolicyFields {
        description: String::new(),
        rule,
        matching,
        selector: ALL_USERS,
        attribute: None,
        scopes,
        block_parents: false,
    }
}

fn stored_policies(fixture: &TokenFixture) -> Vec<(u64, PolicyFields)> {
    let policies = fixture.store.with_view(|view| list(view, &vo())).unwrap();
    policies.into_iter().map(|policy| (policy.id().0, policy.row.to_fields().unwrap())).collect()
}

/// Returns whether a policy with these scopes matches the scope `requested`.
fn matches(rule: PolicyRule, matching: MatchingPolicy, scopes: &[&str], requested: &str) -> bool {
    let mut row = ScopePolicy::default();
    fields(rule, matching, scopes).validate().unwrap().write_to(&mut row);
    matcher::ScopeMatcher::from_policy(&row).unwrap().matches(rule, &Scope::parse(requested).unwrap())
}

#[test]
fn new_realm_permits_all_scopes_to_all_users() {
    assert_eq!(stored_policies(&setup()), [(1, PolicyFields::permit_all())]);
}

#[test]
fn invalid_policies_are_rejected_with_the_reason() {
    use MatchingPolicy::{Equal, Path, Regexp};
    let fixture = setup();
    let long = "x".repeat(MAX_POLICY_SCOPE_BYTES + 1);
    let too_many_scopes: Vec<String> = (0..=MAX_POLICY_SCOPES).map(|n| format!("s{n}")).collect();
    let too_many_scopes: Vec<&str> = too_many_scopes.iter().map(String::as_str).collect();
    let deep = "(".repeat(60) + "a" + &")".repeat(60);
    let scope_error = |index, error| InvalidPolicyError::Scope { index, error };
    for (matching, scopes, reason) in [
        (Equal, Some(&[][..]), InvalidPolicyError::EmptyScopes),
        (Path, None, InvalidPolicyError::ScopesRequired(Path)),
        (Regexp, None, InvalidPolicyError::ScopesRequired(Regexp)),
        (Equal, Some(&too_many_scopes[..]), InvalidPolicyError::TooManyScopes),
        (Equal, Some(&["ok", ""]), scope_error(1, PolicyScopeError::Empty)),
        (Equal, Some(&["ok", &long]), scope_error(1, PolicyScopeError::TooLong)),
        (Equal, Some(&["a b"]), scope_error(0, InvalidScopeError::Character.into())),
        (Equal, Some(&["storage.read"]), scope_error(0, InvalidScopeError::Path.into())),
        (Equal, Some(&["storage.read:/a/../b"]), scope_error(0, InvalidScopeError::Path.into())),
        (Path, Some(&["storage.read"]), scope_error(0, PolicyScopeError::MissingPath)),
        (Path, Some(&["storage.read:a"]), scope_error(0, PolicyScopeError::MissingPath)),
        (Path, Some(&[":/a"]), scope_error(0, PolicyScopeError::MissingPath)),
        (Path, Some(&["storage.read:/a/../b"]), scope_error(0, InvalidScopeError::Path.into())),
        (Path, Some(&["storage.read:/a/%2e%2e"]), scope_error(0, InvalidScopeError::Path.into())),
        (Regexp, Some(&["("]), scope_error(0, InvalidPatternError::Syntax.into())),
        (Regexp, Some(&["a)|(b"]), scope_error(0, InvalidPatternError::Syntax.into())),
        (Regexp, Some(&[r"(a)\1"]), scope_error(0, InvalidPatternError::Syntax.into())),
        (Regexp, Some(&["(?=a)a"]), scope_error(0, InvalidPatternError::Syntax.into())),
        (Regexp, Some(&["(?x)a # b"]), scope_error(0, InvalidPatternError::Syntax.into())),
        (Regexp, Some(&[&deep]), scope_error(0, InvalidPatternError::Syntax.into())),
        (Regexp, Some(&["(a{100}){100}"]), scope_error(0, InvalidPatternError::TooLarge.into())),
        (Regexp, Some(&[r"\w{500}"]), scope_error(0, InvalidPatternError::TooLarge.into())),
    ] {
        let rejection = fixture.add_policy(PolicyRule::Deny, matching, ALL_USERS, scopes).unwrap_err();
        assert_eq!(rejection, CreatePolicyError::Invalid(reason), "{matching:?} {scopes:?}");
    }
    let mut described = PolicyFields { description: "d".repeat(MAX_DESCRIPTION + 1), ..PolicyFields::permit_all() };
    assert!(matches!(described.validate(), Err(InvalidPolicyError::Description(_))));
    described.description.truncate(MAX_DESCRIPTION);
    assert!(described.validate().is_ok());
    assert_eq!(stored_policies(&fixture).len(), 1, "nothing was written");
}

#[test]
fn selected_user_or_group_must_exist() {
    let fixture = setup();
    let add_permit_policy = |selector| fixture.add_policy(PolicyRule::Permit, MatchingPolicy::Equal, selector, None);
    assert_eq!(add_permit_policy(UserSelector::Account(uid(99))), Err(CreatePolicyError::UserNotFound));
    assert_eq!(add_permit_policy(UserSelector::Group(gid(99))), Err(CreatePolicyError::GroupNotFound));
    assert_eq!(add_permit_policy(UserSelector::Account(uid(1))), Ok(PolicyId(2)));
    assert_eq!(add_permit_policy(UserSelector::Group(gid(1))), Ok(PolicyId(3)));
}

#[test]
fn duplicate_policy_is_rejected() {
    let fixture = setup();
    let add_deny_policy =
        |matching, scopes: &[&str]| fixture.add_policy(PolicyRule::Deny, matching, ALL_USERS, Some(scopes));
    assert_eq!(add_deny_policy(MatchingPolicy::Equal, &["b", "a", "b"]), Ok(PolicyId(2)));
    assert_eq!(add_deny_policy(MatchingPolicy::Equal, &["a", "b"]), Err(CreatePolicyError::Duplicate(PolicyId(2))));
    assert_eq!(add_deny_policy(MatchingPolicy::Regexp, &["a", "b"]), Ok(PolicyId(3)));
    assert_eq!(add_deny_policy(MatchingPolicy::Path, &["storage.read:/%61"]), Ok(PolicyId(4)));
    assert_eq!(
        add_deny_policy(MatchingPolicy::Path, &["storage.read:/a"]),
        Err(CreatePolicyError::Duplicate(PolicyId(4)))
    );
    let duplicate = fixture.add_policy(PolicyRule::Permit, MatchingPolicy::Equal, ALL_USERS, None);
    assert_eq!(duplicate, Err(CreatePolicyError::Duplicate(PolicyId(1))));
}

#[test]
fn number_of_policies_is_limited() {
    let fixture = setup();
    for first in [2_u64, 402, 802] {
        fixture.commit(|tx| {
            for n in (first..first + 400).take_while(|n| *n <= MAX_POLICIES as u64) {
                let name = format!("s{n}");
                create::write_policy(
                    tx,
                    &vo(),
                    PolicyId(n),
                    &fields(PolicyRule::Deny, MatchingPolicy::Equal, &[&name]),
                    1,
                )
                .unwrap();
            }
        });
    }
    assert_eq!(stored_policies(&fixture).len(), MAX_POLICIES);
    let add_extra_policy = || fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, ALL_USERS, Some(&["more"]));
    assert_eq!(add_extra_policy(), Err(CreatePolicyError::TooMany));
    fixture.delete_policy(500);
    assert_eq!(add_extra_policy(), Ok(PolicyId(MAX_POLICIES as u64 + 1)));
}

#[test]
fn number_of_regular_expressions_is_limited() {
    let fixture = setup();
    let patterns: Vec<String> = (0..MAX_PATTERNS).map(|n| format!("a{n}")).collect();
    let patterns: Vec<&str> = patterns.iter().map(String::as_str).collect();
    let add_regexp_policy =
        |scopes: &[&str]| fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Regexp, ALL_USERS, Some(scopes));
    assert_eq!(add_regexp_policy(&patterns), Ok(PolicyId(2)));
    assert_eq!(add_regexp_policy(&["b"]), Err(CreatePolicyError::TooManyPatterns));
    assert!(fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, ALL_USERS, Some(&["b"])).is_ok());
}

#[test]
fn update_and_delete_check_the_revision() {
    let fixture = setup();
    let id = fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Equal, ALL_USERS, Some(&["a"])).unwrap();
    let current_revision = || fixture.store.with_view(|view| get(view, &vo(), id)).unwrap().unwrap().revision;
    let read_revision = current_revision();
    let update_policy = |fields: &PolicyFields, read_revision: Option<Revision>| {
        fixture.transact(|tx| update(tx, &vo(), id, fields, read_revision, &root())).map(|row| row.to_fields().unwrap())
    };
    let other = fields(PolicyRule::Permit, MatchingPolicy::Path, &["storage.read:/%61"]);
    let normalised = fields(PolicyRule::Permit, MatchingPolicy::Path, &["storage.read:/a"]);
    assert_eq!(update_policy(&other, Some(read_revision)), Ok(normalised.clone()));
    assert_eq!(update_policy(&other, Some(read_revision)), Err(UpdatePolicyError::RevisionMismatch));
    let before = current_revision();
    assert_eq!(update_policy(&other, None), Ok(normalised));
    assert_eq!(current_revision(), before, "an unchanged policy is not written");
    let duplicate = UpdatePolicyError::Invalid(CreatePolicyError::Duplicate(PolicyId(1)));
    assert_eq!(update_policy(&PolicyFields::permit_all(), None), Err(duplicate));

    let remove = |id, read_revision| fixture.transact(|tx| delete(tx, &vo(), id, read_revision, &root()));
    assert_eq!(remove(id, Some(read_revision)), Err(DeletePolicyError::RevisionMismatch));
    assert_eq!(remove(id, Some(before)), Ok(()));
    assert_eq!(remove(id, None), Err(DeletePolicyError::NotFound));
    assert_eq!(update_policy(&other, None), Err(UpdatePolicyError::NotFound));
    let reported: Vec<_> = fixture.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    let expected = ["scope_policy.create", "scope_policy.update", "scope_policy.delete"];
    assert_eq!(
        reported.iter().filter(|what| what.starts_with("scope_policy")).collect::<Vec<_>>(),
        expected.each_ref()
    );
}

#[test]
fn scopes_match_according_to_the_matching_policy() {
    use MatchingPolicy::{Equal, Path, Regexp};
    for (matching, scope, requested, expected) in [
        (Equal, "compute.read", "compute.read", true),
        (Equal, "compute.read", "compute.reader", false),
        (Equal, "storage.read:/", "storage.read:/a", false),
        (Equal, "storage.read:/a/", "storage.read:/a/", true),
        (Equal, "storage.read:/a", "storage.read:/a/", true),
        (Regexp, "storage.read:/a", "storage.read:/a/", true),
        (Equal, "https://a.example", "https://a.example/", false),
        (Path, "storage.read:/", "storage.read:/a/b", true),
        (Path, "storage.read:/atlas", "storage.read:/atlas", true),
        (Path, "storage.read:/atlas", "storage.read:/atlas/x", true),
        (Path, "storage.read:/atlas", "storage.read:/atlas2", false),
        (Path, "storage.read:/atlas", "storage.read:/", false),
        (Path, "storage.read:/atlas", "storage.modify:/atlas", false),
        (Path, "storage.read:/a.c", "storage.read:/abc", false),
        (Path, "storage.read:/", "openid", false),
        (Path, "own:/a", "own:/a/b", true),
        (Path, "own:/a", "own2:/a/b", false),
        (Regexp, "storage\\..*", "storage.read:/a", true),
        (Regexp, "storage", "storage.read:/a", false),
        (Regexp, "read", "storage.read:/a", false),
        (Regexp, "a|openid", "openid", true),
        (Regexp, "a|b", "ab", false),
        (Regexp, "(a+)+$", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!", false),
        (Regexp, "OPENID", "openid", false),
        (Regexp, "(?i)OPENID", "openid", true),
    ] {
        for rule in [PolicyRule::Permit, PolicyRule::Deny] {
            assert_eq!(matches(rule, matching, &[scope], requested), expected, "{matching:?} {scope} {requested}");
        }
    }
}

#[test]
fn a_final_slash_widens_no_permit_and_narrows_no_denial() {
    for (matching, scope, requested) in [
        (MatchingPolicy::Equal, "storage.create:/a/", "storage.create:/a"),
        (MatchingPolicy::Path, "storage.create:/a/", "storage.create:/a"),
        (MatchingPolicy::Regexp, "storage.read:/home/[^s]*", "storage.read:/home/"),
    ] {
        assert!(!matches(PolicyRule::Permit, matching, &[scope], requested), "{scope}");
        assert!(matches(PolicyRule::Deny, matching, &[scope], requested), "{scope}");
    }
}

/// The path of a scope with an unknown prefix, such as `own:`, has not been validated at this point. If it is not in
/// normal form, no permitting policy covers it, but every denial with that prefix does.
#[test]
fn a_path_that_is_not_normal_is_denied_and_never_permitted() {
    for requested in ["own:/a/../b", "own:/a/%2e%2e/b", "own:/a//b"] {
        assert!(!matches(PolicyRule::Permit, MatchingPolicy::Path, &["own:/a"], requested), "{requested}");
        assert!(matches(PolicyRule::Deny, MatchingPolicy::Path, &["own:/b"], requested), "{requested}");
    }
}

fn segments(path: &str) -> Vec<&str> {
    path.split('/').filter(|segment| !segment.is_empty()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2000))]

    #[test]
    fn paths_never_widen(
        held in "(/(atlas2?|a|ab|\\.|\\.\\.|%2e%2e)){0,3}/?", requested in "(/(atlas2?|a|ab|\\.|\\.\\.|%2e%2e)){0,4}/?",
    ) {
        let policy = format!("storage.read:{held}");
        if matcher::to_stored_form(MatchingPolicy::Path, &policy).is_ok()
            && matches(PolicyRule::Permit, MatchingPolicy::Path, &[&policy], &format!("storage.read:{requested}"))
        {
            prop_assert!(segments(&requested).starts_with(&segments(&held)));
            prop_assert!(!requested.contains("..") && !requested.contains("%2e"));
        }
    }

    #[test]
    fn stored_form_is_idempotent_for_any_text(text in ".{0,60}") {
        for matching in [MatchingPolicy::Equal, MatchingPolicy::Path, MatchingPolicy::Regexp] {
            if let Ok(normalised) = matcher::to_stored_form(matching, &text) {
                prop_assert_eq!(matcher::to_stored_form(matching, &normalised), Ok(normalised));
            }
        }
    }
}

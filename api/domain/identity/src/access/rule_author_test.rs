//! Tests that sign-in rules cannot lock administrators out, and that only administrators set values that rules trust.

use super::Caller;
use super::tests::{ADA, session_caller, setup, user_token_caller};
use crate::authentication::sign_in_rule::{self, RuleDefinition, SignInRuleError};
use crate::realms::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{root, vo};
use crate::tokens::token::testing::uid;
use crate::users::user::{self, Attribute, Provenance, UserPatch};

#[test]
fn author_is_protected_with_a_session_or_a_token_unless_they_are_already_denied() {
    let fixture = setup();
    let deny = |name: &str, condition: &str, caller: &Caller| {
        let rule = RuleDefinition {
            name: name.into(),
            condition: condition.into(),
            action: "deny".into(),
            message: String::new(),
        };
        fixture.transact(|tx| sign_in_rule::set(tx, &vo(), None, std::slice::from_ref(&rule), caller)).map(drop)
    };
    let authors = [session_caller(&fixture, ADA), user_token_caller(&fixture, ADA, "iam:admin.read iam:admin.write")];
    for author in &authors {
        for condition in ["true", "'pop' not in amr", "attributes.missing[0] == 'x'"] {
            let locked_out = Err(SignInRuleError::AuthorLockedOut("closed".into()));
            assert_eq!(deny("closed", condition, author), locked_out, "{condition}");
        }
        assert_eq!(deny("others", &format!("user.id != '{ADA}'"), author), Ok(()));
    }
    assert_eq!(deny("closed", "true", &root()), Ok(()));
    assert_eq!(deny("renamed", "true", &authors[0]), Ok(()));
}

#[test]
fn denial_behind_a_required_second_factor_is_found() {
    let fixture = setup();
    let author = session_caller(&fixture, ADA);
    let save = |denied: &str| {
        let rules = [("step-up", "amr | length < 2", "require_mfa"), ("closed", denied, "deny")].map(
            |(name, condition, action)| RuleDefinition {
                name: name.into(),
                condition: condition.into(),
                action: action.into(),
                message: String::new(),
            },
        );
        fixture.transact(|tx| sign_in_rule::set(tx, &vo(), None, &rules, &author)).map(drop)
    };
    assert_eq!(save("true"), Err(SignInRuleError::AuthorLockedOut("closed".into())));
    for condition in ["'pop' not in amr", "'mfa' not in amr"] {
        assert_eq!(save(condition), Ok(()), "the author can use a passkey");
    }
}

#[test]
fn only_an_administrator_sets_or_confirms_a_trusted_attribute() {
    let fixture = setup();
    let settings = SettingsPatch { editable_fields: Some("attribute:training".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    let (ben, user_administrator) = (uid(2), uid(5));
    for (author, target, is_trusted) in
        [(ben, ben, false), (user_administrator, ben, false), (ADA, ben, true), (ADA, ADA, true)]
    {
        let (realm, caller, provenance) =
            (fixture.realm(), session_caller(&fixture, author), Provenance::Administrator);
        let attribute =
            Attribute { name: "training".into(), value: "passed".into(), provenance: provenance.to_stored() };
        let stored = fixture.store.with_view(|view| user::get(view, &vo(), target)).unwrap().unwrap();
        let others = stored.row.attributes.into_iter().filter(|old| old.name != "training");
        let attributes = std::iter::once(attribute).chain(others).collect();
        let patch = UserPatch { attributes: Some(attributes), ..UserPatch::default() };
        let updated =
            fixture.transact(|tx| user::update(tx, &realm, target, &patch, None, provenance, &caller)).unwrap();
        assert_eq!(updated.row.attributes[0].is_self_entered(), !is_trusted, "{author} for {target}");
    }
}

//! Tests that no administrator can save sign-in rules that lock them out.

use super::Caller;
use super::tests::{ADA, session_caller, setup, user_token_caller};
use crate::authentication::sign_in_rule::{self, RuleDefinition, SignInRuleError};
use crate::testing::{root, vo};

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
        for condition in ["true", "'hwk' not in amr", "attributes.missing[0] == 'x'"] {
            let locked_out = Err(SignInRuleError::AuthorLockedOut("closed".into()));
            assert_eq!(deny("closed", condition, author), locked_out, "{condition}");
        }
        assert_eq!(deny("others", &format!("user.id != '{ADA}'"), author), Ok(()));
    }
    assert_eq!(deny("closed", "true", &root()), Ok(()));
    assert_eq!(deny("renamed", "true", &authors[0]), Ok(()));
}

//! Tests of the hidden commands that remain from earlier releases.

use crate::fake_node::FakeNode;
use crate::{PROBLEM, exit_code, run, stderr_of, stdout_of};

#[test]
fn superseded_commands_behave_like_their_replacements() {
    let observe = |line: &str| {
        let node = FakeNode::with_response(200, r#"{"url":"https://iam.example.org/link/t0ken","acknowledged":0}"#);
        let output = run(node.socket(), line);
        (exit_code(&output), node.requests(), node.bodies(), stdout_of(&output))
    };
    for (old, new) in [
        ("user sessions vo alice", "user session list vo alice"),
        ("user sessions vo alice --end s1", "user session terminate vo alice --session s1"),
        ("user sessions vo alice --end-all", "user session terminate vo alice --all"),
        ("user factors vo alice", "user factor list vo alice"),
        ("user factors vo alice --reset --yes", "user factor reset vo alice --yes"),
        ("user held-end-dates vo --user alice", "user held-end-time list vo --user alice"),
        ("user held-end-dates vo --user alice --apply --yes", "user held-end-time apply vo --user alice --yes"),
        ("user held-end-dates vo --drop --yes", "user held-end-time drop vo --yes"),
        ("user link vo alice --ttl 10m", "user password-link create vo alice --ttl 10m"),
        ("user erased vo", "user erasure list vo"),
        ("user data vo alice", "user export vo alice"),
        ("rules signatures vo --unsigned", "aup signature list vo --unsigned"),
        ("idm people vo corp", "source user list vo corp"),
        ("app-role assignments vo --application wiki", "app-role assignment list vo --client wiki"),
        ("app-role proposals vo", "app-role proposal list vo"),
        ("app-role approve vo wiki/admin --user alice", "app-role proposal approve vo wiki/admin --user alice"),
        ("app-role turn-down vo wiki/admin --user alice", "app-role proposal reject vo wiki/admin --user alice"),
        ("cluster reverted", "cluster reverted-restriction list"),
        ("cluster reverted --acknowledge --yes", "cluster reverted-restriction acknowledge --yes"),
        ("receiver refused vo crm", "subscription rejection list vo crm"),
        ("voms members vo cms --fqan /cms/a", "voms member list vo cms --fqan /cms/a"),
    ] {
        let expected = observe(new);
        assert!(!expected.1.is_empty(), "{new} sent no request");
        assert_eq!(observe(old), expected, "{old}");
    }
}

#[test]
fn verb_after_a_superseded_command_is_explained() {
    let node = FakeNode::with_response(404, &PROBLEM.replace("KIND", "no-such-realm"));
    let message = stderr_of(&run(node.socket(), "user sessions list alice"));
    assert!(message.contains("superseded by `user session list`"), "{message}");
}

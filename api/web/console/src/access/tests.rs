use woad_identity::access::{self, Permission};
use woad_identity::clients::client::{ClientPatch, GrantType, NewClient};
use woad_identity::realms::realm;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::scope_policy::{MatchingPolicy, PolicyFields, PolicyRule, UserSelector};
use woad_identity::tokens::token::{PreviewRequest, preview_scopes};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Authority, Provenance};
use woad_identity::{Caller, ClientId, GroupId, UserId};
use woad_ui::i18n::Lang;

use super::html::strip_html;
use super::policy_text::describe_with_name;
use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PageExt, TestResponse, vo};
use woad_test_realm::accessible_names::find_ambiguous_names;

const ATLAS: GroupId = GroupId([0xa7; 16]);
const SCOPES: &str = "openid storage.read:/ storage.modify:/";

/// Creates a fixture in which Mira is in atlas, Ben is not, and each client may request all of [`SCOPES`].
fn setup() -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    let atlas = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &atlas, &Caller::system()));
    let provenance = Provenance::Administrator;
    fixture.run_operation(|tx| group::add_member(tx, &vo(), MIRA, ATLAS, None, provenance, &Caller::system()));
    for (id, name) in [("rucio", "Data mover"), ("portal", "Portal")] {
        let fields = ClientPatch {
            client_name: Some(name.into()),
            scope: Some(SCOPES.into()),
            redirect_uris: Some(vec!["https://app.example.org/".into()]),
            grant_types: Some(vec!["authorization_code".into()]),
            ..ClientPatch::default()
        };
        fixture.insert_client(
            "vo",
            &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false },
        );
    }
    fixture
}

/// Returns the scopes that the domain would put into the user's token for `rucio`.
fn token_scopes(fixture: &ConsoleFixture, user: UserId, requested: &str) -> String {
    let scopes = ScopeList::parse(requested).unwrap();
    let granted = fixture.memory_store.with_view(|view| {
        let realm = realm::get(view, &vo())?.unwrap();
        let caller = Caller::system();
        let client = access::authorize_read(view, &vo(), &caller, Permission::ReadClients)?
            .client(&ClientId::parse("rucio").unwrap())?;
        let grant = GrantType::AuthorizationCode;
        let request = PreviewRequest {
            client: &client.unwrap(),
            user: Some(user),
            grant_type: grant,
            scopes: Some(&scopes),
            expires_in: None,
        };
        preview_scopes(view, &realm, &request)
    });
    granted.unwrap().unwrap().to_string()
}

/// Follows the redirect after a form submission.
async fn follow_redirect(browser: &Browser<'_>, response: TestResponse) -> TestResponse {
    assert_eq!(response.status, 303, "{}", response.text);
    browser.get(response.headers["location"].to_str().unwrap()).await
}

/// Returns the text of a page without its markup.
fn page_text(response: &TestResponse) -> String {
    response.elements();
    strip_html(&response.text)
}

const DENY_FORM: [(&str, &str); 5] = [
    ("rule", "DENY"),
    ("for", "group"),
    ("whom", "atlas"),
    ("lines-scopes", "storage.read:/secret"),
    ("matching", "PATH"),
];

#[test]
fn each_kind_of_scope_policy_has_a_sentence() {
    let group = UserSelector::Group(ATLAS);
    let user = UserSelector::Account(MIRA);
    let equal = MatchingPolicy::Equal;
    let path = MatchingPolicy::Path;
    let pattern = MatchingPolicy::Regexp;
    let permit = PolicyRule::Permit;
    let deny = PolicyRule::Deny;
    let all_users = UserSelector::AllUsers;
    for (rule, selector, name, matching, scopes, english, german) in [
        (
            permit,
            group,
            "atlas",
            path,
            "storage.write:/atlas",
            "Members of atlas may use storage.write below /atlas.",
            "Mitglieder von atlas dürfen storage.write unterhalb von /atlas nutzen.",
        ),
        (
            deny,
            group,
            "atlas",
            equal,
            "email phone",
            "Members of atlas may not use email or phone.",
            "Niemand aus atlas darf email oder phone nutzen.",
        ),
        (
            permit,
            all_users,
            "",
            equal,
            "a b c d e f g",
            "Everybody may use a, b, c, d, e and 2 more.",
            "Alle dürfen a, b, c, d, e und 2 weitere nutzen.",
        ),
        (
            deny,
            all_users,
            "",
            path,
            "storage.read:/",
            "Nobody may use storage.read with any path.",
            "Niemand darf storage.read mit jedem Pfad nutzen.",
        ),
        (
            permit,
            user,
            "Mira (mira)",
            pattern,
            "compute\\..*",
            "Mira (mira) may use scopes that match compute\\..*.",
            "Mira (mira) darf Berechtigungen nach dem Muster compute\\..* nutzen.",
        ),
        (deny, user, "<b>", equal, "email", "<b> may not use email.", "<b> darf nicht email nutzen."),
        (permit, all_users, "", equal, "", "Everybody may use every scope.", "Alle dürfen jede Berechtigung nutzen."),
        (deny, all_users, "", equal, "", "Nobody may use any scope.", "Niemand darf irgendeine Berechtigung nutzen."),
        (
            permit,
            group,
            "atlas",
            equal,
            "",
            "Members of atlas may use every scope.",
            "Mitglieder von atlas dürfen jede Berechtigung nutzen.",
        ),
        (
            deny,
            group,
            "atlas",
            equal,
            "",
            "Members of atlas may not use any scope.",
            "Niemand aus atlas darf irgendeine Berechtigung nutzen.",
        ),
        (permit, user, "Mira", equal, "", "Mira may use every scope.", "Mira darf jede Berechtigung nutzen."),
        (deny, user, "Mira", equal, "", "Mira may not use any scope.", "Mira darf keine Berechtigung nutzen."),
    ] {
        let scopes: Vec<String> = scopes.split_whitespace().map(str::to_owned).collect();
        let scopes = (!scopes.is_empty()).then_some(scopes);
        let fields = PolicyFields { rule, matching, selector, scopes, ..PolicyFields::permit_all() };
        assert_eq!(strip_html(&describe_with_name(Lang::En, name, &fields)), english);
        assert_eq!(strip_html(&describe_with_name(Lang::De, name, &fields)), german);
    }
}

#[tokio::test]
async fn policy_created_in_form_applies_to_tokens_until_undone() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let requested = "openid storage.read:/secret/plans";
    assert_eq!(token_scopes(&fixture, MIRA, requested), requested);
    let created = ada.open_and_submit("/access/rules/new", &DENY_FORM).await;
    let list = follow_redirect(&ada, created).await;
    assert!(page_text(&list).contains("Now in effect: Members of atlas may not use storage.read below /secret."));
    assert_eq!(token_scopes(&fixture, MIRA, requested), "openid");
    assert_eq!(token_scopes(&fixture, MIRA, "storage.read:/other"), "storage.read:/other");
    assert_eq!(token_scopes(&fixture, BEN, requested), requested);
    let undone = ada.submit_form_to("/access", &list, "/access/rules/", &[]).await;
    assert!(page_text(&follow_redirect(&ada, undone).await).contains("Deleted: Members of atlas may not use"));
    assert_eq!(token_scopes(&fixture, MIRA, requested), requested);
}

#[tokio::test]
async fn partial_name_offers_matches() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let mira = [DENY_FORM[0], ("for", "person"), DENY_FORM[3], DENY_FORM[4]];
    let again = ada.open_and_submit("/access/rules/new", &[mira.as_slice(), &[("for-user", "Mir")]].concat()).await;
    assert_eq!(again.status, 400);
    assert!(again.contains_text("Choose the group or the user.") && again.contains_text("add:for-user:mira"));
    assert!(again.text.contains("storage.read:/secret"), "the entered value is preserved");
    let pick = [mira.as_slice(), &[("kept", "add:for-user:mira")]].concat();
    let again = ada.submit_form_to("/access/rules/new", &again, "/access", &pick).await;
    assert_eq!(ada.get("/access/rules/2").await.status, 404, "picking saves nothing");
    let created = ada.submit_form_to("/access/rules/new", &again, "/access", &mira).await;
    assert!(
        page_text(&follow_redirect(&ada, created).await)
            .contains("Mira (mira) may not use storage.read below /secret.")
    );
    let all_users_response = ada
        .open_and_submit(
            "/access/rules/new",
            &[DENY_FORM[0], ("for", "everybody"), DENY_FORM[2], DENY_FORM[3], DENY_FORM[4]],
        )
        .await;
    assert!(all_users_response.contains_text("This does not match your choice"));
}

#[tokio::test]
async fn deleting_policy_shows_number_of_affected_users() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let permit =
        [("rule", "PERMIT"), DENY_FORM[1], DENY_FORM[2], ("lines-scopes", "storage.read:/atlas"), DENY_FORM[4]];
    ada.open_and_submit("/access/rules/new", &permit).await;
    let rule_path = |id: u8| format!("/access/rules/{id}");
    let prompt = ada
        .post(&rule_path(2), &[("act", "delete"), ("csrf", &ada.get(&rule_path(2)).await.field_value("csrf"))])
        .await;
    assert!(
        prompt.contains_text("1 user will lose these scopes, unless another policy permits them."),
        "{}",
        prompt.text
    );
    let deleted = ada.submit_form_to(&rule_path(2), &prompt, "/access", &[]).await;
    follow_redirect(&ada, deleted).await;
    let first = ada
        .post(&rule_path(1), &[("act", "delete"), ("csrf", &ada.get(&rule_path(1)).await.field_value("csrf"))])
        .await;
    assert!(first.contains_text("No permit policy will remain"));
    let deleted = ada.submit_form_to(&rule_path(1), &first, "/access", &[]).await;
    let list = follow_redirect(&ada, deleted).await;
    assert!(list.contains_text("There is no policy yet"));
    assert_eq!(token_scopes(&fixture, BEN, SCOPES), "openid");
    let undone = ada.submit_form_to("/access", &list, "/access/rules/new", &[]).await;
    follow_redirect(&ada, undone).await;
    assert_eq!(token_scopes(&fixture, BEN, SCOPES), SCOPES);
}

#[tokio::test]
async fn saving_concurrently_changed_policy_reports_conflict() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let other = fixture.browser("ada");
    ada.open_and_submit("/access/rules/new", &DENY_FORM).await;
    let own_page = ada.get("/access/rules/2").await;
    let path = "/access/rules/2";
    let concurrent_form = [
        DENY_FORM[0],
        DENY_FORM[1],
        DENY_FORM[2],
        ("lines-scopes", "storage.read:/theirs"),
        DENY_FORM[4],
        ("note", "theirs"),
    ];
    assert_eq!(other.open_and_submit(path, &concurrent_form).await.status, 303);
    let own_form = [DENY_FORM[0], DENY_FORM[1], DENY_FORM[2], ("lines-scopes", "storage.read:/own"), DENY_FORM[4]];
    let clash = ada.submit_form_to(path, &own_page, path, &own_form).await;
    let rule = "Members of atlas may not use storage.read below /theirs.";
    let warning = "Access to a folder above opens the folder that this rule forbids.";
    assert!(clash.contains_text(&format!("It now says: “{rule} {warning}”")), "{}", clash.text);
    assert!(clash.text.contains("storage.read:/own"), "the entered value is preserved");
    let note = clash.field_value("note");
    let own_form = [own_form[0], own_form[1], own_form[2], own_form[3], own_form[4], ("note", note.as_str())];
    let saved = ada.submit_form_to(path, &clash, path, &own_form).await;
    let list = follow_redirect(&ada, saved).await;
    assert!(page_text(&list).contains("Now in effect: Members of atlas may not use storage.read below /own."));
    assert!(list.contains_text("theirs"), "the other user's change to the note is preserved");
}

#[tokio::test]
async fn explanation_names_deciding_policy() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    ada.open_and_submit("/access/rules/new", &DENY_FORM).await;
    let explain_url = |user: &str| {
        let scopes = "openid+storage.read:/secret/a+storage.read:/b";
        format!("/access/why?person={user}&application=rucio&scopes={scopes}")
    };
    let mira = page_text(&ada.get(&explain_url("mira")).await);
    for sentence in [
        "Mira (mira) gets some of the requested scopes.",
        "openid: yes. Everybody gets it.",
        "storage.read:/secret/a: no. Members of atlas may not use storage.read below /secret.",
        "storage.read:/b: yes. Everybody may use every scope.",
    ] {
        assert!(mira.contains(sentence), "{sentence}: {mira}");
    }
    assert!(
        page_text(&ada.get(&explain_url("ben@example.org")).await).contains("Ben (ben) gets all requested scopes.")
    );
    let error = ada.get("/access/why?person=ben&application=rucio&scopes=compute.read").await;
    assert!(page_text(&error).contains("compute.read: no. The application may not request it"));
    fixture.set_user_active(BEN, false);
    assert!(page_text(&ada.get(&explain_url("ben")).await).contains("The account is suspended."));
    assert!(ada.get("/access/why?person=ben&application=mover&scopes=").await.contains_text("add:application:rucio"));
}

#[tokio::test]
async fn explanation_covers_access_restrictions_and_forward_authentication() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let patch = ClientPatch {
        scope: Some("openid profile".into()),
        restrict_access: Some(true),
        access_groups: Some(vec![ATLAS.to_string()]),
        forward_auth_origins: Some(vec!["https://portal.example".into()]),
        ..ClientPatch::default()
    };
    fixture.patch_client("portal", &patch);
    let explain =
        async |user: &str| page_text(&ada.get(&format!("/access/why?person={user}&application=portal")).await);
    let ben = explain("ben").await;
    assert!(ben.contains("gets no token") && ben.contains("Portal admits members of atlas."), "{ben}");
    assert!(explain("mira").await.contains("gets all requested scopes"));
    let deny = [
        DENY_FORM[0],
        DENY_FORM[1],
        DENY_FORM[2],
        ("lines-scopes", "profile"),
        ("matching", MatchingPolicy::Equal.name()),
    ];
    ada.open_and_submit("/access/rules/new", &deny).await;
    let mira = explain("mira").await;
    assert!(mira.contains("denied by forward authentication") && mira.contains("needs for the username"), "{mira}");
}

#[tokio::test]
async fn deleting_a_scope_lists_what_uses_it() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    ada.open_and_submit("/access/scopes/new", &[("scope", "beam:/"), ("words", "move the beam")]).await;
    let deny = [DENY_FORM[0], DENY_FORM[1], DENY_FORM[2], ("lines-scopes", "beam:/north"), DENY_FORM[4]];
    ada.open_and_submit("/access/rules/new", &deny).await;
    fixture.patch_client("portal", &ClientPatch { scope: Some("beam:/".into()), ..ClientPatch::default() });
    let prompt = page_text(&ada.open_and_submit("/access/scopes/1", &[("act", "delete")]).await);
    assert!(prompt.contains("Used by: scope policy 2.") && prompt.contains("that have it: Portal."), "{prompt}");
    assert!(!prompt.contains("also removes"));
}

#[tokio::test]
async fn users_see_realm_defined_scope_descriptions() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let created =
        ada.open_and_submit("/access/scopes/new", &[("scope", "beam.control"), ("words", "move the beam")]).await;
    let list = follow_redirect(&ada, created).await;
    assert!(
        page_text(&list).contains("It can move the beam.")
            && page_text(&list).contains("It can identify your account.")
    );
    let changed = ada.open_and_submit("/access/scopes/1", &[("words", "stop the beam")]).await;
    assert!(page_text(&follow_redirect(&ada, changed).await).contains("It can stop the beam."));
    let standard_scope_response = ada.open_and_submit("/access/scopes/email", &[("words", "write to you")]).await;
    let list = follow_redirect(&ada, standard_scope_response).await;
    assert!(page_text(&list).contains("It can write to you."));
    let undone = ada.submit_form_to("/access/scopes", &list, "/access/scopes/email", &[]).await;
    assert!(page_text(&follow_redirect(&ada, undone).await).contains("It can see your email address."));
    let power = ada.open_and_submit("/access/scopes/new", &[("scope", "scim:all"), ("words", "x")]).await;
    assert!(power.contains_text("This prefix is reserved for administrative scopes."));
    assert!(!list.text.contains("/access/scopes/scim:read"), "this scope has no link to a detail page");
}

#[tokio::test]
async fn exchange_policy_is_described_and_its_deletion_can_be_undone() {
    let fixture = setup();
    let ada = fixture.browser("ada");
    let fields = [("rule", "PERMIT"), ("to", "rucio"), ("from", "portal"), DENY_FORM[3], DENY_FORM[4]];
    let created = ada.open_and_submit("/access/exchange/new", &fields).await;
    let sentence = "Data mover may exchange tokens of Portal.";
    let list = follow_redirect(&ada, created).await;
    assert!(page_text(&list).contains(sentence) && page_text(&list).contains("Only for storage.read below /secret."));
    let deleted = ada.submit_form_to("/access/exchange", &list, "/access/exchange/1", &[]).await;
    let list = follow_redirect(&ada, deleted).await;
    assert!(list.contains_text("There is no policy yet, so no token is exchanged."));
    assert!(page_text(&list).contains(&format!("Deleted: {sentence} Only for storage.read below /secret.")));
    let again = ada.submit_form_to("/access/exchange", &list, "/access/exchange/new", &[]).await;
    let list = follow_redirect(&ada, again).await;
    assert!(page_text(&list).contains(sentence) && page_text(&list).contains("Only for storage.read below /secret."));
    let file = ada.get("/access/exchange?as=csv").await;
    assert!(file.text.contains("PERMIT,portal,rucio,Data mover may exchange tokens of Portal.,"), "{}", file.text);
}

#[tokio::test]
async fn readers_see_all_data_but_no_edit_controls() {
    let fixture = setup();
    fixture.browser("ada").open_and_submit("/access/rules/new", &DENY_FORM).await;
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BEN, Authority::Reader, &Caller::system()));
    let ben = fixture.browser("ben");
    let mira = fixture.browser("mira");
    for path in ["/access", "/access/scopes", "/access/exchange", "/access/why", "/access/rules/2"] {
        let page = ben.get(path).await;
        assert_eq!(page.status, 200, "{path}");
        assert!(!page.text.contains("/new\"") && !page.text.contains("value=\"delete\""), "{path}");
        let links = page.elements().into_iter().filter(|element| element.name == "a");
        for href in links
            .filter_map(|link| link.get("href").map(str::to_owned))
            .filter(|href| href.starts_with("/access") && !href.contains("lang="))
        {
            assert_eq!(ben.get(&href).await.status, 200, "{href}");
        }
        assert_eq!(mira.get(path).await.status, 403, "{path}");
    }
    assert_eq!(ben.get("/access/rules/new").await.status, 403);
}

#[tokio::test]
async fn different_controls_have_different_labels() {
    let fixture = setup();
    fixture.create_user("mirabel", UserId([0x32; 16]));
    let ada = fixture.browser("ada");
    let path = "/access/exchange/new";
    ada.open_and_submit("/access/rules/new", &DENY_FORM).await;
    // Two clients have the same name.
    let portal = ClientPatch { client_name: Some("Data mover".into()), ..ClientPatch::default() };
    fixture.patch_client("portal", &portal);
    ada.open_and_submit(path, &[("rule", "PERMIT"), ("to", "rucio")]).await;
    ada.open_and_submit(path, &[("rule", "PERMIT"), ("to", "portal")]).await;
    for path in [
        "/access",
        "/access/rules/new",
        "/access/rules/2",
        "/access/scopes",
        "/access/scopes/new",
        "/access/scopes/email",
        "/access/exchange",
        "/access/exchange/new",
        "/access/exchange/1",
        "/access/why?person=mira&application=rucio",
        "/access/why?person=mir&application=data",
    ] {
        assert!(
            find_ambiguous_names(&ada.get(path).await.text).is_empty(),
            "{path}: {:#?}",
            find_ambiguous_names(&ada.get(path).await.text)
        );
    }
}

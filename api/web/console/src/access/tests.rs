use woad_identity::access::{self, Right};
use woad_identity::client::{ClientPatch, GrantType, NewClient};
use woad_identity::group::{self, NewGroup};
use woad_identity::policy::{Matching, PolicyFields, Rule, Selector};
use woad_identity::scope::ScopeList;
use woad_identity::token::{Preview, preview};
use woad_identity::user::{self, Authority, Provenance};
use woad_identity::{Caller, ClientId, GroupId, UserId, realm};
use woad_ui::text::Lang;

use super::sentence::about;
use super::words::plain;
use crate::testing::{Answer, BEN, Browser, MIRA, Page, World, vo};
use woad_test_realm::controls::unclear;

const ATLAS: GroupId = GroupId([0xa7; 16]);
const SCOPES: &str = "openid storage.read:/ storage.modify:/";

/// Creates a fixture in which Mira is in atlas, Ben is not, and each client may request all of [`SCOPES`].
fn world() -> World {
    let world = World::new();
    let atlas = NewGroup { id: ATLAS, name: "atlas".into(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &atlas, &Caller::system()));
    let by = Provenance::Administrator;
    world.decided(|tx| group::add_member(tx, &vo(), MIRA, ATLAS, None, by, &Caller::system()));
    for (id, name) in [("rucio", "Data mover"), ("portal", "Portal")] {
        let fields = ClientPatch {
            client_name: Some(name.into()),
            scope: Some(SCOPES.into()),
            redirect_uris: Some(vec!["https://app.example.org/".into()]),
            grant_types: Some(vec!["authorization_code".into()]),
            ..ClientPatch::default()
        };
        world.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
    }
    world
}

/// Returns the scopes that the domain would put into the user's token for `rucio`.
fn token(world: &World, user: UserId, asked: &str) -> String {
    let scopes = ScopeList::parse(asked).unwrap();
    let given = world.memory.look(|view| {
        let realm = realm::get(view, &vo())?.unwrap();
        let caller = Caller::system();
        let client =
            access::see(view, &vo(), &caller, Right::ReadClients)?.client(&ClientId::parse("rucio").unwrap())?;
        let grant = GrantType::AuthorizationCode;
        let ask =
            Preview { client: &client.unwrap(), user: Some(user), grant, scopes: Some(&scopes), expires_in: None };
        preview(view, &realm, &ask)
    });
    given.unwrap().unwrap().to_string()
}

/// Follows the redirect after a form submission.
async fn after(browser: &Browser<'_>, answer: Answer) -> Answer {
    assert_eq!(answer.status, 303, "{}", answer.text);
    browser.get(answer.headers["location"].to_str().unwrap()).await
}

/// Returns the text of a page without its markup.
fn text(answer: &Answer) -> String {
    answer.page();
    plain(&answer.text)
}

const FORBID: [(&str, &str); 5] = [
    ("rule", "DENY"),
    ("for", "group"),
    ("whom", "atlas"),
    ("lines-scopes", "storage.read:/secret"),
    ("matching", "PATH"),
];

#[test]
fn each_kind_of_rule_is_a_sentence() {
    let (group, person) = (Selector::Group(ATLAS), Selector::Account(MIRA));
    let (equal, path, pattern) = (Matching::Equal, Matching::Path, Matching::Regexp);
    for (rule, selector, name, matching, scopes, english, german) in [
        (
            Rule::Permit,
            group,
            "atlas",
            path,
            "storage.write:/atlas",
            "Members of atlas may use storage.write below /atlas.",
            "Mitglieder von atlas dürfen storage.write unterhalb von /atlas nutzen.",
        ),
        (
            Rule::Deny,
            group,
            "atlas",
            equal,
            "email phone",
            "Members of atlas may not use email or phone.",
            "Niemand aus atlas darf email oder phone nutzen.",
        ),
        (
            Rule::Permit,
            Selector::Everybody,
            "",
            equal,
            "a b c d e f g",
            "Everybody may use a, b, c, d, e and 2 more.",
            "Alle dürfen a, b, c, d, e und 2 weitere nutzen.",
        ),
        (
            Rule::Deny,
            Selector::Everybody,
            "",
            path,
            "storage.read:/",
            "Nobody may use storage.read with any path.",
            "Niemand darf storage.read mit jedem Pfad nutzen.",
        ),
        (
            Rule::Permit,
            person,
            "Mira (mira)",
            pattern,
            "compute\\..*",
            "Mira (mira) may use scopes that fit compute\\..*.",
            "Mira (mira) darf Berechtigungen nach dem Muster compute\\..* nutzen.",
        ),
        (Rule::Deny, person, "<b>", equal, "email", "<b> may not use email.", "<b> darf nicht email nutzen."),
        (
            Rule::Permit,
            Selector::Everybody,
            "",
            equal,
            "",
            "Everybody may use every scope.",
            "Alle dürfen jede Berechtigung nutzen.",
        ),
        (
            Rule::Deny,
            Selector::Everybody,
            "",
            equal,
            "",
            "Nobody may use any scope.",
            "Niemand darf irgendeine Berechtigung nutzen.",
        ),
        (
            Rule::Permit,
            group,
            "atlas",
            equal,
            "",
            "Members of atlas may use every scope.",
            "Mitglieder von atlas dürfen jede Berechtigung nutzen.",
        ),
        (
            Rule::Deny,
            group,
            "atlas",
            equal,
            "",
            "Members of atlas may not use any scope.",
            "Niemand aus atlas darf irgendeine Berechtigung nutzen.",
        ),
        (Rule::Permit, person, "Mira", equal, "", "Mira may use every scope.", "Mira darf jede Berechtigung nutzen."),
        (Rule::Deny, person, "Mira", equal, "", "Mira may not use any scope.", "Mira darf keine Berechtigung nutzen."),
    ] {
        let scopes: Vec<String> = scopes.split_whitespace().map(str::to_owned).collect();
        let scopes = (!scopes.is_empty()).then_some(scopes);
        let fields = PolicyFields { rule, matching, selector, scopes, ..PolicyFields::permit_all() };
        assert_eq!(plain(&about(Lang::En, name, &fields)), english);
        assert_eq!(plain(&about(Lang::De, name, &fields)), german);
    }
}

#[tokio::test]
async fn a_rule_made_by_the_form_decides_on_tokens_until_it_is_undone() {
    let world = world();
    let (ada, asked) = (world.browser("ada"), "openid storage.read:/secret/plans");
    assert_eq!(token(&world, MIRA, asked), asked);
    let made = ada.fill("/access/rules/new", &FORBID).await;
    let list = after(&ada, made).await;
    assert!(text(&list).contains("It counts from now on: Members of atlas may not use storage.read below /secret."));
    assert_eq!(token(&world, MIRA, asked), "openid");
    assert_eq!(token(&world, MIRA, "storage.read:/other"), "storage.read:/other");
    assert_eq!(token(&world, BEN, asked), asked);
    let undone = ada.answer_to("/access", &list, "/access/rules/", &[]).await;
    assert!(text(&after(&ada, undone).await).contains("Deleted: Members of atlas may not use"));
    assert_eq!(token(&world, MIRA, asked), asked);
}

#[tokio::test]
async fn whom_a_name_may_mean_is_offered() {
    let world = world();
    let ada = world.browser("ada");
    let again =
        ada.fill("/access/rules/new", &[FORBID[0], ("for", "person"), ("whom", "Mir"), FORBID[3], FORBID[4]]).await;
    assert_eq!(again.status, 400);
    assert!(again.says("Whom or what do you mean by “Mir”?") && again.says("Mira (mira)"));
    assert!(again.text.contains("storage.read:/secret"), "what was typed stays");
    let mira = [FORBID[0], ("for", "person"), ("whom", "Mir"), ("whom-alike", "mira"), FORBID[3], FORBID[4]];
    let made = ada.answer_to("/access/rules/new", &again, "/access", &mira).await;
    assert!(text(&after(&ada, made).await).contains("Mira (mira) may not use storage.read below /secret."));
    let everybody =
        ada.fill("/access/rules/new", &[FORBID[0], ("for", "everybody"), FORBID[2], FORBID[3], FORBID[4]]).await;
    assert!(everybody.says("You chose everybody, and named somebody."));
}

#[tokio::test]
async fn who_deletes_a_rule_is_told_how_many_people_lose_what() {
    let world = world();
    let ada = world.browser("ada");
    let permit = [("rule", "PERMIT"), FORBID[1], FORBID[2], ("lines-scopes", "storage.read:/atlas"), FORBID[4]];
    ada.fill("/access/rules/new", &permit).await;
    let asked = |id: u8| format!("/access/rules/{id}");
    let question = ada.post(&asked(2), &[("act", "delete"), ("csrf", &ada.get(&asked(2)).await.field("csrf"))]).await;
    assert!(question.says("1 person can't use that any more, unless another rule allows it."), "{}", question.text);
    let deleted = ada.answer_to(&asked(2), &question, "/access", &[]).await;
    after(&ada, deleted).await;
    let first = ada.post(&asked(1), &[("act", "delete"), ("csrf", &ada.get(&asked(1)).await.field("csrf"))]).await;
    assert!(first.says("No rule is left then that allows anything"));
    let deleted = ada.answer_to(&asked(1), &first, "/access", &[]).await;
    let list = after(&ada, deleted).await;
    assert!(list.says("There is no rule yet"));
    assert_eq!(token(&world, BEN, SCOPES), "openid");
    let undone = ada.answer_to("/access", &list, "/access/rules/new", &[]).await;
    after(&ada, undone).await;
    assert_eq!(token(&world, BEN, SCOPES), SCOPES);
}

#[tokio::test]
async fn who_saves_a_rule_that_changed_meanwhile_is_asked() {
    let world = world();
    let (ada, other) = (world.browser("ada"), world.browser("ada"));
    ada.fill("/access/rules/new", &FORBID).await;
    let (mine, path) = (ada.get("/access/rules/2").await, "/access/rules/2");
    let theirs =
        [FORBID[0], FORBID[1], FORBID[2], ("lines-scopes", "storage.read:/theirs"), FORBID[4], ("note", "theirs")];
    assert_eq!(other.fill(path, &theirs).await.status, 303);
    let own = [FORBID[0], FORBID[1], FORBID[2], ("lines-scopes", "storage.read:/own"), FORBID[4]];
    let clash = ada.answer_to(path, &mine, path, &own).await;
    let rule = "Members of atlas may not use storage.read below /theirs.";
    let warning = "Access to a folder above opens the folder that this rule forbids.";
    assert!(clash.says(&format!("It says now: “{rule} {warning}”")), "{}", clash.text);
    assert!(clash.text.contains("storage.read:/own"), "what was typed stays");
    let note = clash.field("note");
    let own = [own[0], own[1], own[2], own[3], own[4], ("note", note.as_str())];
    let saved = ada.answer_to(path, &clash, path, &own).await;
    let list = after(&ada, saved).await;
    assert!(text(&list).contains("It counts from now on: Members of atlas may not use storage.read below /own."));
    assert!(list.says("theirs"), "the note that only the other changed stays");
}

#[tokio::test]
async fn the_rule_that_decides_is_named() {
    let world = world();
    let ada = world.browser("ada");
    ada.fill("/access/rules/new", &FORBID).await;
    let why = |person: &str| {
        let scopes = "openid+storage.read:/secret/a+storage.read:/b";
        format!("/access/why?person={person}&application=rucio&scopes={scopes}")
    };
    let mira = text(&ada.get(&why("mira")).await);
    for says in [
        "Mira (mira) gets a part of that.",
        "openid: yes. Everybody gets it.",
        "storage.read:/secret/a: no. Members of atlas may not use storage.read below /secret.",
        "storage.read:/b: yes. Everybody may use every scope.",
    ] {
        assert!(mira.contains(says), "{says}: {mira}");
    }
    assert!(text(&ada.get(&why("ben@example.org")).await).contains("Ben (ben) gets that."));
    let refused = ada.get("/access/why?person=ben&application=rucio&scopes=compute.read").await;
    assert!(text(&refused).contains("compute.read: no. The application may not ask for it"));
    world.set_person_active(BEN, false);
    assert!(text(&ada.get(&why("ben")).await).contains("The account is suspended."));
    assert!(ada.get("/access/why?person=ben&application=mover&scopes=").await.says("Data mover (rucio)"));
}

#[tokio::test]
async fn people_read_the_words_that_a_realm_gives_its_scopes() {
    let world = world();
    let ada = world.browser("ada");
    let made = ada.fill("/access/scopes/new", &[("scope", "beam.control"), ("words", "move the beam")]).await;
    let list = after(&ada, made).await;
    assert!(text(&list).contains("It can move the beam.") && text(&list).contains("It can know who you are here."));
    let changed = ada.fill("/access/scopes/1", &[("words", "stop the beam")]).await;
    assert!(text(&after(&ada, changed).await).contains("It can stop the beam."));
    let usual = ada.fill("/access/scopes/email", &[("words", "write to you")]).await;
    let list = after(&ada, usual).await;
    assert!(text(&list).contains("It can write to you."));
    let undone = ada.answer_to("/access/scopes", &list, "/access/scopes/email", &[]).await;
    assert!(text(&after(&ada, undone).await).contains("It can see your e-mail address."));
    let power = ada.fill("/access/scopes/new", &[("scope", "scim:all"), ("words", "x")]).await;
    assert!(power.says("Scopes that begin so give power over accounts."));
    assert!(!list.text.contains("/access/scopes/scim:read"), "nothing can be said of it");
}

#[tokio::test]
async fn an_exchange_is_a_sentence_and_can_be_brought_back() {
    let world = world();
    let ada = world.browser("ada");
    let fields = [("rule", "PERMIT"), ("to", "rucio"), ("from", "portal"), FORBID[3], FORBID[4]];
    let made = ada.fill("/access/exchange/new", &fields).await;
    let says = "Data mover may exchange tokens of Portal.";
    let list = after(&ada, made).await;
    assert!(text(&list).contains(says) && text(&list).contains("Only for storage.read below /secret."));
    let deleted = ada.answer_to("/access/exchange", &list, "/access/exchange/1", &[]).await;
    let list = after(&ada, deleted).await;
    assert!(list.says("There is no rule yet, so no token is exchanged."));
    let again = ada.answer_to("/access/exchange", &list, "/access/exchange/new", &[]).await;
    let list = after(&ada, again).await;
    assert!(text(&list).contains(says) && text(&list).contains("Only for storage.read below /secret."));
    let file = ada.get("/access/exchange?as=csv").await;
    assert!(file.text.contains("PERMIT,portal,rucio,Data mover may exchange tokens of Portal.,"), "{}", file.text);
}

#[tokio::test]
async fn readers_see_everything_and_nothing_that_they_cannot_use() {
    let world = world();
    world.browser("ada").fill("/access/rules/new", &FORBID).await;
    world.decided(|tx| user::set_authority(tx, &vo(), BEN, Authority::Reader, true, &Caller::system()));
    let (ben, mira) = (world.browser("ben"), world.browser("mira"));
    for path in ["/access", "/access/scopes", "/access/exchange", "/access/why", "/access/rules/2"] {
        let page = ben.get(path).await;
        assert_eq!(page.status, 200, "{path}");
        assert!(!page.text.contains("/new\"") && !page.text.contains("value=\"delete\""), "{path}");
        let links = page.page().into_iter().filter(|element| element.name == "a");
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
async fn no_two_controls_that_do_different_things_are_called_alike() {
    let world = world();
    world.somebody("mirabel", UserId([0x32; 16]));
    let (ada, path) = (world.browser("ada"), "/access/exchange/new");
    ada.fill("/access/rules/new", &FORBID).await;
    // Two clients have the same name.
    let portal = ClientPatch { client_name: Some("Data mover".into()), ..ClientPatch::default() };
    world.patch_client("portal", &portal);
    ada.fill(path, &[("rule", "PERMIT"), ("to", "rucio")]).await;
    ada.fill(path, &[("rule", "PERMIT"), ("to", "portal")]).await;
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
        assert!(unclear(&ada.get(path).await.text).is_empty(), "{path}: {:#?}", unclear(&ada.get(path).await.text));
    }
}

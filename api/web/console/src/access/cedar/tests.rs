use woad_authorization::role::{self, RoleSettings};
use woad_identity::Caller;
use woad_identity::users::user::{self, Authority};
use woad_test_realm::accessible_names::find_ambiguous_names;

use super::{FILES, example};
use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PageExt as _, TestResponse, vo};

const EDITOR: &str = "/access/policies?application=robot";

fn setup(role: Option<&str>) -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    fixture.insert_robot_client();
    if let Some(name) = role {
        let name = role::parse_name(&format!("robot/{name}")).unwrap();
        fixture.commit(|tx| role::define(tx, &vo(), &name, &RoleSettings::default(), &Caller::system()).unwrap());
    }
    fixture
}

async fn save(browser: &Browser<'_>, texts: &[String; 3]) -> TestResponse {
    let fields: Vec<_> = FILES.iter().zip(texts).map(|(file, text)| (file.2, text.as_str())).collect();
    browser.open_and_submit(EDITOR, &fields).await
}

#[tokio::test]
async fn example_is_valid_with_and_without_a_role() {
    for role in [None, Some("editor")] {
        let fixture = setup(role);
        let ada = fixture.browser("ada");
        let texts = example::build_files(role);
        assert!(ada.get("/access/policies").await.contains_text(EDITOR), "a client without policies is offered");
        let page = ada.get(EDITOR).await;
        assert!(texts.iter().all(|text| page.contains_text(text)), "{}", page.text);
        let saved = save(&ada, &texts).await;
        assert_eq!(saved.status, 303, "{}", saved.text);
        assert_eq!(find_ambiguous_names(&ada.get(EDITOR).await.text), Vec::<String>::new());
        assert!(ada.get("/access/policies").await.contains_text("A robot"));
    }
}

#[tokio::test]
async fn error_quotes_its_line_at_the_field_of_its_file() {
    let fixture = setup(None);
    let ada = fixture.browser("ada");
    for (index, (_, _, field, _)) in FILES.into_iter().enumerate() {
        let mut texts = example::build_files(None);
        texts[index] = texts[index].replacen('\n', "\r\n\t) oops\r\n", 1);
        let page = save(&ada, &texts).await;
        assert!(page.contains_text(&format!("id=\"{field}-fault\"")), "{}", page.text);
        assert!(page.contains_text("line 2") && page.contains_text("The line reads: ) oops"), "{}", page.text);
    }
}

#[tokio::test]
async fn readers_can_try_a_request_and_members_cannot() {
    let fixture = setup(Some("editor"));
    save(&fixture.browser("ada"), &example::build_files(Some("editor"))).await;
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BEN, Authority::Reader, &Caller::system()));
    let ben = fixture.browser("ben");
    assert!(!ben.get(EDITOR).await.contains_text("<textarea"));
    let url = |user, operation, properties| {
        let fields =
            [("application", "robot"), ("user", user), ("operation", operation), ("lines-properties", properties)];
        woad_ui::urls::build("/access/policies/try", &fields)
    };
    for (user, operation, properties, expected) in [
        ("mira", "Document read", "", "Permitted for"),
        ("mira", "Document edit", "", "editor</code> would permit it"),
        ("mira", "Document edit", r#"{"owner": "mira"}"#, "Permitted for"),
        ("mira", "Document edit", example::PROPERTIES, "archive-is-read-only"),
        ("mira", "Document burn", "", "does not match the schema"),
        ("mira", "Document edit", "[", "Enter a JSON object"),
        ("mir", "Document edit", "", "add:user:mira"),
        ("", "Document edit", "", "Choose a user."),
    ] {
        let page = ben.get(&url(user, operation, properties)).await;
        assert!(page.contains_text(expected), "{expected}: {}", page.text);
    }
    let read = url("mira", "Document read", "");
    assert_eq!(fixture.browser("mira").get(&read).await.status, 403);
    fixture.set_user_active(MIRA, false);
    assert!(ben.get(&read).await.contains_text("The user cannot sign in."));
}

#[tokio::test]
async fn editor_saves_only_what_it_can_show_again() {
    let fixture = setup(None);
    let ada = fixture.browser("ada");
    for (comments, status) in [(6_000, 400), (5_000, 303)] {
        let mut texts = example::build_files(None);
        texts[1].push_str(&"\r\n// (note)".repeat(comments));
        let response = save(&ada, &texts).await;
        assert_eq!(response.status, status);
        assert_eq!(response.text.contains("(note)"), status == 400, "rejected text stays in the form");
    }
    let page = ada.get(EDITOR).await;
    assert!(page.contains_text("(note)") && page.text.len() < 100 * 1024);
}

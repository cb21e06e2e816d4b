//! Tests of the picker's search.

use crate::testing::ConsoleFixture;

#[tokio::test]
async fn users_are_found_by_part_of_their_name_only_by_those_who_may_search() {
    let fixture = ConsoleFixture::new();
    let found = fixture.browser("ada").get("/picker?kind=user&search=MIR").await.text;
    assert!(found.contains("data-value=\"mira\"") && !found.contains("data-value=\"ben\""), "{found}");
    for kind in ["user", "managed-group", "application", "role"] {
        let found = fixture.browser("ben").get(&format!("/picker?kind={kind}")).await.text;
        assert!(found.contains("No matches."), "{kind}: {found}");
    }
    assert_eq!(fixture.browser("ada").get("/picker?kind=other").await.status, 404);
}

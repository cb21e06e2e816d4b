//! Creates users who can sign in, in the way that an operator does.

use anyhow::Context as _;
use bytes::Bytes;
use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use serde_json::{Value, json};
use woad_tests::{AdminClient, Realm, TestUser};

/// The number of concurrent requests. Password hashing saturates the machine.
const CONCURRENT_CREATES: usize = 8;

/// Creates `count` users.
pub(crate) async fn create_users_with_passwords(
    admin: &AdminClient,
    realm: &Realm,
    count: usize,
) -> anyhow::Result<Vec<TestUser>> {
    let create = async |number: usize| TestUser::create(admin, realm, &format!("member{number:05}")).await;
    stream::iter(0..count).map(create).buffered(CONCURRENT_CREATES).try_collect().await
}

/// Adds a user to new groups, each a subgroup of the previous one.
pub(crate) async fn join_groups(
    admin: &AdminClient,
    realm: &Realm,
    user: &TestUser,
    names: &[&str],
) -> anyhow::Result<()> {
    let groups = format!("/v1/realms/{}/groups", realm.id);
    for depth in 1..=names.len() {
        let full_name = names.iter().take(depth).copied().collect::<Vec<_>>().join("/");
        let created = admin.post(&groups, &json!({ "full_name": full_name })).await?.expect_status(201)?.json()?;
        let group = created.get("id").and_then(Value::as_str).context("no id")?;
        let path = format!("{groups}/{group}/members/{}", user.id);
        admin.send("PUT", &path, "", Bytes::new()).await?.expect_status(200)?;
    }
    Ok(())
}

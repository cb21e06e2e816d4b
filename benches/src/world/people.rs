//! Creates users who can sign in, in the way that an operator does.

use anyhow::Context as _;
use bytes::Bytes;
use futures::stream::{self, StreamExt as _, TryStreamExt as _};
use serde_json::{Value, json};
use woad_tests::{Admin, Person, Realm};

/// The number of concurrent requests. Password hashing saturates the machine.
const AT_ONCE: usize = 8;

/// Creates `count` users.
pub(crate) async fn make_people(admin: &Admin, realm: &Realm, count: usize) -> anyhow::Result<Vec<Person>> {
    let make = async |number: usize| Person::create(admin, realm, &format!("person{number:05}")).await;
    stream::iter(0..count).map(make).buffered(AT_ONCE).try_collect().await
}

/// Adds a user to new groups, each a subgroup of the previous one.
pub(crate) async fn join_groups(admin: &Admin, realm: &Realm, person: &Person, names: &[&str]) -> anyhow::Result<()> {
    let groups = format!("/v1/realms/{}/groups", realm.id);
    for depth in 1..=names.len() {
        let full_name = names.iter().take(depth).copied().collect::<Vec<_>>().join("/");
        let made = admin.post(&groups, &json!({ "full_name": full_name })).await?.expect(201)?.json()?;
        let group = made.get("id").and_then(Value::as_str).context("no id")?;
        let path = format!("{groups}/{group}/members/{}", person.id);
        admin.send("PUT", &path, "", Bytes::new()).await?.expect(200)?;
    }
    Ok(())
}

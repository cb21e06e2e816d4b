//! Creates clients and role assignments in proportion to the number of users.

use serde_json::json;

use crate::harness::BenchCluster;
use crate::policy_decisions::send_admin_request;
use crate::report::print_progress;
use crate::scim::user_name;

/// Returns the number of clients for this many users. Even a small realm fills a page of the list.
pub(super) const fn client_count(users: usize) -> usize {
    100 + users / 100
}

pub(crate) fn client_name(number: usize) -> String {
    format!("portal{number:05}")
}

/// Creates the clients with one role each, the role `staff` with as many holders, and the role `chair` with one.
pub(super) async fn create_clients(cluster: &BenchCluster, users: usize) -> anyhow::Result<()> {
    print_progress(&format!("creating {} clients, roles and assignments", client_count(users)));
    let admin = &cluster.admin()?.with_long_timeout();
    let roles = format!("/v1/realms/{}/application-roles", cluster.realm.id);
    for number in 0..client_count(users) {
        let client =
            json!({"client_name": client_name(number), "grant_types": ["client_credentials"], "scope": "openid"});
        let created = cluster.realm.create_client_from(admin, &json!({ "client": client })).await?;
        send_admin_request(admin, "PUT", &format!("{roles}?role={}/editor", created.id), &json!({})).await?;
    }

    for (role, holders) in [("chair", 1), ("staff", client_count(users))] {
        send_admin_request(admin, "PUT", &format!("{roles}?role={role}"), &json!({})).await?;
        for number in 0..holders {
            let assignment = json!({"role": role, "user": user_name(number)});
            send_admin_request(admin, "POST", &format!("{roles}/assignments"), &assignment).await?;
        }
    }
    Ok(())
}

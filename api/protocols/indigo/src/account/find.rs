//! `GET /iam/account/find/…`: finds users by one exact value, and returns a SCIM list.

use std::sync::Arc;

use axum::Json;
use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::{RealmLists, RowSelection, SearchResults};
use woad_identity::transaction_step::HandlerError;
use woad_identity::users::user::{Authority, DistinguishedName, Users};
use woad_identity::{GroupId, RecordKey as _, UserId};

use crate::objects::{ObjectRenderer, UserObject};
use crate::operation::{
    AuthenticatedCall, IamCall, ListResponse, Operation, OperationTable, PageRange, ScimResponse, load_each,
};
use crate::path::{GroupPath, IdPath};

const INVALID_REQUEST: &str = "Invalid find account request";
const PAGE_PARAMS: &[&str] = &["filter", "count", "startIndex"];
/// Default page size when finding users by label.
const DEFAULT_LABEL_PAGE_SIZE: i64 = 100;

type UserListResult = Result<ScimResponse<Json<ListResponse<UserObject>>>, IamError>;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let find = |path, summary, query| Operation::get(path, summary).query(query).scim();
    let label = &["name", "value", "count", "startIndex"];
    let authority = &["authority", "count", "startIndex"];
    table
        .with(&find("/iam/account/find/bylabel", "Find users by label", label), find_by_label)
        .with(&find("/iam/account/find/byemail", "Find a user by email address", &["email"]), find_by_email)
        .with(&find("/iam/account/find/byusername", "Find a user by user name", &["username"]), find_by_user_name)
        .with(
            &find("/iam/account/find/bycertsubject", "Find a user by certificate subject", &["certificateSubject"]),
            find_by_subject,
        )
        .with(&find("/iam/account/find/byuuid/{id}", "Find a user by ID", &[]), find_by_id)
        .with(&find("/iam/account/find/byauthority", "Find users by authority", authority), find_by_authority)
        .with(&find("/iam/account/find/bygroup/{group}", "Find the users in a group", PAGE_PARAMS), find_by_group)
        .with(
            &find("/iam/account/find/notingroup/{group}", "Find the users who are not in a group", PAGE_PARAMS),
            find_not_in_group,
        )
}

/// Returns the user that `find` finds. If several users share an email address, all of them are returned.
async fn find_exact(
    call: &AuthenticatedCall,
    mut find: impl FnMut(ReadAccess<'_, View<'_>>) -> Result<Vec<StoredRecord<Users>>, AbortError> + Send,
) -> UserListResult {
    let users = call.read(|view| {
        let access = call.authorize_read(view, Permission::ReadRealm)?;
        let renderer = ObjectRenderer::new(access, &call.realm.row);
        Ok(find(access)?.iter().map(|user| renderer.render_user(user)).collect::<Result<Vec<_>, _>>()?)
    });
    let mut users = users.await?;
    Ok(ScimResponse(Json(match users.len() {
        0 | 1 => ListResponse::from_single(users.pop()),
        total => PageRange::all(total).to_response(total, users).with_scim_schema(),
    })))
}

async fn find_by_email(call: IamCall) -> UserListResult {
    let email = call.required_param("email")?.trim().to_owned();
    find_exact(&call, |access| access.users_by_email(&email)).await
}

async fn find_by_user_name(call: IamCall) -> UserListResult {
    let name = call.required_param("username")?.trim().to_owned();
    find_exact(&call, |access| Ok(access.user_by_name(&name)?.into_iter().collect())).await
}

async fn find_by_id(call: IamCall<(), IdPath>) -> UserListResult {
    let id = UserId::parse(&call.path.id).ok();
    find_exact(&call, |access| Ok(id.map(|id| access.user(id)).transpose()?.flatten().into_iter().collect())).await
}

async fn find_by_subject(call: IamCall) -> UserListResult {
    let subject = DistinguishedName::parse_lenient(call.required_param("certificateSubject")?).ok();
    find_exact(&call, |access| {
        let holders =
            subject.as_ref().map(|subject| access.certificates_by_subject(subject)).transpose()?.unwrap_or_default();
        load_each(holders, |(holder, _)| access.user(holder))
    })
    .await
}

/// Returns a page of the users that `find` selects from the in-memory listings.
async fn find_page(
    call: &AuthenticatedCall,
    page: PageRange,
    find: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<SearchResults, HandlerError<IamError>> + Send,
) -> UserListResult {
    let response = call.find_page(Permission::ReadRealm, page, find, |access, renderer, id| {
        access.user(UserId(id))?.map(|user| renderer.render_user(&user)).transpose()
    });
    response.await.map(|list| ScimResponse(Json(list.with_scim_schema())))
}

async fn find_by_label(call: IamCall) -> UserListResult {
    let name = call.required_param("name")?;
    let value = call.param("value");
    let page = PageRange::parse_lenient(&call, DEFAULT_LABEL_PAGE_SIZE)?;
    find_page(&call, page, |_, lists| Ok(lists.users_with_label("", name, value, page.range()))).await
}

async fn find_by_authority(call: IamCall) -> UserListResult {
    let text = call.required_param("authority")?.to_ascii_lowercase();
    let text = text.strip_prefix("role_").unwrap_or(&text);
    let page = PageRange::parse_strict(&call, INVALID_REQUEST)?;
    let manager = text.strip_prefix("gm:").map(GroupId::parse);
    find_page(&call, page, |access, lists| match (text, &manager) {
        ("admin", _) => Ok(lists.users_with_authority(Authority::Administrator, page.range())),
        ("reader", _) => Ok(lists.users_with_authority(Authority::Reader, page.range())),
        ("user", _) => Ok(lists.search_users_excluding(&RowSelection::default(), "", page.range())),
        (_, Some(Ok(group))) => {
            let managers: Vec<_> = access.managers(*group)?.into_iter().map(|manager| manager.user_id().0).collect();
            Ok(lists.search_users_among(&managers, "", page.range()))
        }
        _ => Err(IamError::bad_request(format!(
            "{INVALID_REQUEST}: authority must be admin, reader, user or gm:<group>"
        ))
        .into()),
    })
    .await
}

/// Selects the members of the group in the path.
fn select_members(
    path: &GroupPath,
    access: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
) -> Result<Arc<RowSelection>, HandlerError<IamError>> {
    let text = path.group.as_str();
    let group_not_found = || IamError::bad_request(format!("Group does not exist: {text}"));
    let group = GroupId::parse(text).map_err(|_| group_not_found())?;
    access.group(group)?.ok_or_else(group_not_found)?;
    Ok(lists.select_members(access, group)?)
}

async fn find_by_group(call: IamCall<(), GroupPath>) -> UserListResult {
    let page = PageRange::parse_strict(&call, INVALID_REQUEST)?;
    let text = call.param("filter").unwrap_or_default();
    find_page(&call, page, |access, lists| {
        let members = select_members(&call.path, access, lists)?;
        Ok(lists.search_selected_users(&members, text, page.range()))
    })
    .await
}

async fn find_not_in_group(call: IamCall<(), GroupPath>) -> UserListResult {
    let page = PageRange::parse_strict(&call, INVALID_REQUEST)?;
    let text = call.param("filter").unwrap_or_default();
    find_page(&call, page, |access, lists| {
        let members = select_members(&call.path, access, lists)?;
        Ok(lists.search_users_excluding(&members, text, page.range()))
    })
    .await
}

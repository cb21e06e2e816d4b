-- The tables of VOMS Admin (admin_version 6) by the names and kinds of their columns. Keys and constraints are left out.
CREATE TABLE acl2 (acl_id bigint, group_id bigint, defaultACL bit(1), role_id bigint);
CREATE TABLE acl2_permissions (acl_id bigint, permissions int, admin_id bigint);
CREATE TABLE admins (adminid bigint, dn varchar(255), email_address varchar(255), ca int);
CREATE TABLE attributes (a_id bigint, a_desc text, a_name varchar(255), a_uniq bit(1));
CREATE TABLE audit_event (event_id bigint, principal varchar(255), event_timestamp datetime, event_type varchar(255));
CREATE TABLE audit_event_data (event_id bigint, name varchar(255), `value` varchar(255));
CREATE TABLE aup (id bigint, name varchar(255), description varchar(255), reacceptancePeriod int);
CREATE TABLE aup_acc_record (id bigint, aup_version_id bigint, usr_id bigint, last_acceptance_date datetime, valid bit(1));
CREATE TABLE aup_version (id bigint, aup_id bigint, version varchar(255), url varchar(255), text varchar(255), creationTime datetime,
    lastForcedReacceptanceTime datetime, active bit(1));
CREATE TABLE ca (cid int, creation_time datetime, description varchar(255), subject_string varchar(255));
CREATE TABLE certificate (id bigint, creation_time datetime, subject_string varchar(255), suspended bit(1),
    suspended_reason varchar(255), suspension_reason_code varchar(255), ca_id int, usr_id bigint);
CREATE TABLE certificate_request (certificate blob, certificateIssuer varchar(255), certificateSubject varchar(255),
    request_id bigint);
CREATE TABLE group_attrs (a_id bigint, g_id bigint, a_value varchar(255));
CREATE TABLE group_membership_req (groupName varchar(255), request_id bigint);
CREATE TABLE `groups` (gid bigint, dn varchar(255), description varchar(255), parent bigint, must bit(1), restricted bit(1));
CREATE TABLE m (mapping_id bigint, gid bigint, rid bigint, userid bigint);
CREATE TABLE managers (id bigint, description varchar(255), email_address varchar(255), name varchar(255));
CREATE TABLE managers_groups (manager_id bigint, group_id bigint);
CREATE TABLE membership_rem_req (reason varchar(255), request_id bigint);
CREATE TABLE notification (id bigint, subject varchar(255));
CREATE TABLE notification_delivery (id bigint, notification_id bigint);
CREATE TABLE notification_recipients (notification_id bigint, email_address varchar(255));
CREATE TABLE periodic_notifications (id bigint, lastNotificationTime datetime, notificationType varchar(255));
CREATE TABLE personal_info (id bigint, `value` varchar(255), visible bit(1), personal_info_type_id bigint);
CREATE TABLE personal_info_type (id bigint, description varchar(255), type varchar(255));
CREATE TABLE req (request_id bigint, approver_ca varchar(255), approver_dn varchar(255), completionDate datetime,
    creationDate datetime, expirationDate datetime, status varchar(255), requester_info_id bigint, explanation varchar(255),
    user_message varchar(255));
CREATE TABLE requester_info (id bigint, address varchar(255), certificateIssuer varchar(255), certificateSubject varchar(255),
    emailAddress varchar(255), institution varchar(255), name varchar(255), phoneNumber varchar(255), surname varchar(255),
    voMember bit(1));
CREATE TABLE requester_personal_info (requester_id bigint, pi_value varchar(255), pi_key varchar(255));
CREATE TABLE role_attrs (a_id bigint, g_id bigint, r_id bigint, a_value varchar(255));
CREATE TABLE role_membership_req (groupName varchar(255), roleName varchar(255), request_id bigint);
CREATE TABLE roles (rid bigint, role varchar(255));
CREATE TABLE sign_aup_task (task_id bigint, aup_id bigint);
CREATE TABLE task (task_id bigint, completionDate datetime, creationDate datetime, expiryDate datetime, status varchar(255),
    admin_id bigint, task_type_id bigint, usr_id bigint);
CREATE TABLE task_lock (task_name varchar(255), service_id varchar(255));
CREATE TABLE task_log_record (id bigint, adminDn varchar(255), creation_time datetime, event varchar(255), userDn varchar(255),
    task_id bigint);
CREATE TABLE task_type (id bigint, description varchar(255), name varchar(255));
CREATE TABLE user_request_task (task_id bigint, req_id bigint);
CREATE TABLE usr (userid bigint, address varchar(255), creation_time datetime, dn varchar(255), email_address varchar(255),
    end_time datetime, institution varchar(255), name varchar(255), phone_number varchar(255), surname varchar(255), suspended bit(1),
    suspension_reason varchar(255), suspension_reason_code varchar(255), ca int, orgdb_id bigint);
CREATE TABLE usr_attrs (a_id bigint, u_id bigint, a_value varchar(255));
CREATE TABLE version (version int, admin_version varchar(255));
CREATE TABLE vo_membership_req (confirmId varchar(255), request_id bigint);

@id("every user reads")
permit (principal, action in [Action::"can_read_user", Action::"can_read_todos"], resource);

@id("editors create")
permit (principal in Role::"editor", action == Action::"can_create_todo", resource);

@id("editors change their own")
permit (principal in Role::"editor", action in [Action::"can_update_todo", Action::"can_delete_todo"], resource)
when { resource has ownerID && principal has email && resource.ownerID == principal.email };

@id("admins delete any")
permit (principal in Role::"admin", action == Action::"can_delete_todo", resource);

@id("reviewers update any")
permit (principal in Role::"reviewer", action == Action::"can_update_todo", resource);

components:
  parameters:
    IdempotencyKey:
      description: 'identifies the request, at most 255 bytes: a request that is sent again with the same key takes effect only once; another request with that key is refused with 409'
      in: header
      name: Idempotency-Key
      schema:
        maxLength: 255
        type: string
  responses:
    Problem:
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
      description: refused or failed; 503 means try again
  schemas:
    Account:
      properties:
        address:
          type: string
        roles:
          items:
            type: string
          type: array
      type: object
    ActiveServers:
      properties:
        active_servers:
          description: nodes that accept new connections
          items:
            type: string
          type: array
        idle_servers:
          description: nodes that only keep existing connections
          items:
            type: string
          type: array
      type: object
    ActiveServersChange:
      properties:
        active_servers:
          allOf:
            - $ref: '#/components/schemas/ListChange'
          description: names of nodes
        swap:
          description: swap the active and the idle nodes
          type: boolean
      type: object
    Actor:
      properties:
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        name:
          description: for people
          type: string
      type: object
    AddIn:
      properties:
        add_in:
          description: name
          type: string
        id:
          type: string
        revision:
          format: int64
          type: integer
        rooms:
          description: number of rooms that use it
          format: int64
          type: integer
        trusted:
          description: the page learns the room, the user and the theme, and can add text to the draft
          type: boolean
        url:
          type: string
      type: object
    AddInChange:
      properties:
        name:
          description: unique in the pool; required in a new add-in
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        trusted:
          description: tell the page the room and the user, and let it add text to drafts
          type: boolean
        url:
          description: http or https; required in a new add-in
          type: string
      type: object
    AddMember:
      properties:
        addr:
          description: 'peer address, HOST:PORT; empty: the last address of an earlier member'
          type: string
        id:
          type: string
        standby:
          description: add it as a standby, without a vote
          type: boolean
      type: object
    Admin:
      properties:
        admin:
          description: admin:NAME, or the address of an account
          type: string
        configured:
          description: has a credential in the configuration of the node that answers
          type: boolean
        disabled:
          description: the account is disabled or kept out by a policy
          type: boolean
        roles:
          description: such as administrator, auditor or compliance-officer
          items:
            type: string
          type: array
        tokens:
          description: number of valid tokens that the pool has issued
          format: int64
          type: integer
      type: object
    AdminAct:
      properties:
        first:
          type: string
        last:
          type: string
        name:
          description: the display name, or else the address
          type: string
        perhaps:
          description: the record is from before format 0.4, and has no scope
          type: boolean
        room:
          allOf:
            - $ref: '#/components/schemas/RoomName'
          description: 'missing: the read was not limited to rooms'
        room_side:
          description: name of its side; both names if it was frozen
          type: string
        side:
          description: 'name of the administrator''s side, or of the one they had left; empty: none'
          type: string
        times:
          format: int64
          type: integer
        user:
          type: string
        what:
          description: in words
          type: string
      type: object
    AdminChange:
      properties:
        roles:
          allOf:
            - $ref: '#/components/schemas/ListChange'
          description: names of roles
      type: object
    Approval:
      properties:
        applicant:
          type: string
        approval:
          description: 'its number: the offset of its event'
          format: int64
          type: integer
        approvers:
          description: who can approve it now; nobody if it has lapsed
          items:
            type: string
          type: array
        asked_at:
          type: string
        effect:
          allOf:
            - $ref: '#/components/schemas/Effect'
          description: what it would do now
        expires:
          type: string
        lapsed:
          description: 'why it can no longer be approved: what it reaches has changed'
          type: string
        may_decline:
          description: the caller's roles can decline or withdraw it
          type: boolean
        message_ids:
          description: the first hundred, unless it clears or removes the room
          items:
            format: int64
            type: integer
          type: array
        reach:
          description: the rooms, people and revisions that it was asked for, in words
          type: string
        reason:
          type: string
        room_id:
          description: whose messages it erases
          type: string
        state:
          description: waiting, or lapsed
          type: string
        what:
          description: what needs the approval, in words
          type: string
      type: object
    ApprovalEnded:
      properties:
        approval:
          format: int64
          type: integer
        deferred:
          description: deletion is paused, so nothing is erased yet
          type: boolean
        erasure:
          allOf:
            - $ref: '#/components/schemas/UserErased'
          description: 'of the erasure of a person: what goes, and what stays'
        note:
          description: 'of a removal, for people: where copies stay'
          type: string
        offset:
          format: int64
          type: integer
      type: object
    ApprovalRule:
      properties:
        administrators:
          description: who can ask and approve; each counts as a person of their own
          items:
            type: string
          type: array
        by:
          description: who turned it on
          type: string
        "on":
          type: boolean
        since:
          type: string
        waiting:
          description: requests that the caller can see, without lapsed ones
          format: int64
          type: integer
      type: object
    ArchiveChunk:
      properties:
        data:
          contentEncoding: base64
          type: string
        exists:
          type: boolean
        more:
          description: the file may go on
          type: boolean
      type: object
    ArchiveStock:
      properties:
        deliverers:
          description: the nodes whose files are here
          items:
            type: string
          type: array
        dirs:
          description: the present directory first
          items:
            type: string
          type: array
        foreign:
          description: files that no feed has delivered
          items:
            type: string
          type: array
        other_timelines:
          description: files of other timelines for these events
          format: int64
          type: integer
        skipped:
          description: directories and files that were not checked
          items:
            type: string
          type: array
      type: object
    Attempt:
      properties:
        at:
          format: date-time
          type: string
        controller:
          type: string
        pending:
          description: the node is about to send it, or waits for the answer
          type: boolean
      type: object
    BackupNow:
      properties:
        full:
          description: copy everything again, instead of only what is new
          type: boolean
      type: object
    BackupPiece:
      properties:
        data:
          contentEncoding: base64
          type: string
      type: object
    BackupPool:
      properties:
        domain:
          type: string
        id:
          description: the chain value of the pool's first event
          type: string
        id_floor:
          description: new message ids are above it
          format: int64
          type: integer
        key:
          description: 'passphrase or recipients: what GET /backup encrypts for; empty: nothing'
          type: string
        restore:
          description: the timeline that the last restore began
          format: int64
          type: integer
        timeline:
          description: 0 until the first restore, recovery or rollback
          format: int64
          type: integer
        trial:
          description: the pool is a trial copy
          type: boolean
      type: object
    BackupProgress:
      properties:
        result:
          allOf:
            - $ref: '#/components/schemas/BackupResult'
          description: only in the last line
        seconds:
          description: how long the backup has taken so far
          format: int64
          type: integer
      type: object
    BackupResult:
      properties:
        bytes:
          description: the size of the file
          format: int64
          type: integer
        encrypted:
          type: boolean
        file:
          description: the new file with the events
          type: string
        first:
          description: the first event in the file
          format: int64
          type: integer
        last:
          description: the last event in the file
          format: int64
          type: integer
        node:
          description: the node that has written the backup
          type: string
        notes:
          description: warnings about the destination
          items:
            type: string
          type: array
        removed:
          description: old files that were removed, as backup.keep says
          items:
            type: string
          type: array
        shared_file:
          description: the new file with the files that users have shared
          type: string
        shared_files:
          description: how many shared files it contains
          format: int64
          type: integer
        shared_missing:
          description: how many shared files no node could supply
          format: int64
          type: integer
        to:
          description: the directory, or s3://BUCKET/DIR
          type: string
        unerased:
          description: the backup may contain removed texts or files
          type: boolean
      type: object
    BackupRun:
      properties:
        anchor:
          description: the mount and the parent of the directory, as the client gave them
          type: string
        at:
          description: 'when it began, in seconds since 1970; 0: the log records none'
          format: int64
          type: integer
        by:
          description: the administrator, or the node with a schedule
          type: string
        pool:
          allOf:
            - $ref: '#/components/schemas/BackupPool'
          description: the pool as it is now; only in the answer to GET /backup/last
        to:
          description: the directory, or s3://BUCKET/DIR; not recorded before 0.4
          type: string
      type: object
    Bot:
      properties:
        enabled:
          type: boolean
        issued_by:
          description: the administrator who got its newest token
          type: string
        kind:
          description: 'bot: its newest token is for all rooms; webhook: for one; empty: none'
          type: string
        name:
          type: string
        password_set:
          description: then only the password gets it a token
          type: boolean
        room:
          description: of a webhook
          type: string
        since:
          description: when its newest token was issued
          type: string
        user:
          type: string
      type: object
    BotAPIAccountToken:
      properties:
        address:
          type: string
        token:
          type: string
      type: object
    BotAPIDirectPeople:
      properties:
        with:
          items:
            type: string
          type: array
      type: object
    BotAPIEvent:
      properties:
        address:
          type: string
        alert:
          type: boolean
        at:
          format: date-time
          type: string
        by:
          $ref: '#/components/schemas/BotAPIPerson'
        by_admin:
          type: boolean
        cursor:
          type: string
        direct:
          type: boolean
        edited:
          format: date-time
          type: string
        erased:
          type: boolean
        files:
          items:
            $ref: '#/components/schemas/BotAPIFile'
          type: array
        hidden:
          type: boolean
        id:
          format: int64
          type: integer
        importer:
          $ref: '#/components/schemas/BotAPIPerson'
        in_thread:
          type: boolean
        mentioned:
          type: boolean
        my_groups:
          items:
            type: string
          type: array
        pinned:
          type: boolean
        reactions:
          $ref: '#/components/schemas/BotAPIReactions'
        reason:
          type: string
        replaces:
          format: int64
          type: integer
        replies:
          $ref: '#/components/schemas/BotAPIReplies'
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        room:
          type: string
        spans:
          items:
            $ref: '#/components/schemas/BotAPISpan'
          type: array
        text:
          type: string
        thread:
          format: int64
          type: integer
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          type: string
        type:
          type: string
        version:
          format: int64
          type: integer
        withdrawn:
          type: boolean
      type: object
    BotAPIFile:
      properties:
        height:
          format: int64
          type: integer
        id:
          type: string
        name:
          type: string
        size:
          format: int64
          type: integer
        type:
          type: string
        width:
          format: int64
          type: integer
      type: object
    BotAPIFollowedThread:
      properties:
        following:
          type: boolean
        from:
          format: int64
          type: integer
        last:
          format: int64
          type: integer
        offset:
          format: int64
          type: integer
        room:
          type: string
        root:
          format: int64
          type: integer
        unread:
          format: int64
          type: integer
      type: object
    BotAPIFound:
      properties:
        after:
          format: int64
          type: integer
        as_of:
          format: int64
          type: integer
        before:
          format: int64
          type: integer
        doubt:
          type: string
        files:
          additionalProperties:
            format: int64
            type: integer
          type: object
        hint:
          type: string
        hits:
          items:
            $ref: '#/components/schemas/BotAPIHit'
          type: array
        incomplete:
          type: string
        lost_rooms:
          format: int64
          type: integer
        more_unsearched:
          type: boolean
        new_after:
          format: int64
          type: integer
        seen:
          format: int64
          type: integer
        unsearched_files:
          format: int64
          type: integer
      type: object
    BotAPIHeard:
      properties:
        alert:
          type: boolean
        at:
          format: date-time
          type: string
        by:
          $ref: '#/components/schemas/BotAPIPerson'
        by_admin:
          type: boolean
        edited:
          format: date-time
          type: string
        erased:
          type: boolean
        files:
          items:
            $ref: '#/components/schemas/BotAPIFile'
          type: array
        hidden:
          type: boolean
        id:
          format: int64
          type: integer
        importer:
          $ref: '#/components/schemas/BotAPIPerson'
        in_thread:
          type: boolean
        my_groups:
          items:
            type: string
          type: array
        pinned:
          type: boolean
        reactions:
          $ref: '#/components/schemas/BotAPIReactions'
        replaces:
          format: int64
          type: integer
        replies:
          $ref: '#/components/schemas/BotAPIReplies'
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        room:
          type: string
        spans:
          items:
            $ref: '#/components/schemas/BotAPISpan'
          type: array
        text:
          type: string
        thread:
          format: int64
          type: integer
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          type: string
        version:
          format: int64
          type: integer
        withdrawn:
          type: boolean
      type: object
    BotAPIHit:
      properties:
        excerpts:
          items:
            $ref: '#/components/schemas/BotAPIOfFile'
          type: array
        message:
          $ref: '#/components/schemas/BotAPIMessage'
        name:
          type: string
        offset:
          format: int64
          type: integer
        room:
          type: string
      type: object
    BotAPIMembers:
      properties:
        everybody:
          type: boolean
        members:
          items:
            $ref: '#/components/schemas/BotAPIRoomMember'
          type: array
      type: object
    BotAPIMessage:
      properties:
        alert:
          type: boolean
        at:
          format: date-time
          type: string
        by:
          $ref: '#/components/schemas/BotAPIPerson'
        by_admin:
          type: boolean
        edited:
          format: date-time
          type: string
        erased:
          type: boolean
        files:
          items:
            $ref: '#/components/schemas/BotAPIFile'
          type: array
        hidden:
          type: boolean
        id:
          format: int64
          type: integer
        importer:
          $ref: '#/components/schemas/BotAPIPerson'
        in_thread:
          type: boolean
        my_groups:
          items:
            type: string
          type: array
        pinned:
          type: boolean
        reactions:
          $ref: '#/components/schemas/BotAPIReactions'
        replaces:
          format: int64
          type: integer
        replies:
          $ref: '#/components/schemas/BotAPIReplies'
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        spans:
          items:
            $ref: '#/components/schemas/BotAPISpan'
          type: array
        text:
          type: string
        thread:
          format: int64
          type: integer
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          type: string
        version:
          format: int64
          type: integer
        withdrawn:
          type: boolean
      type: object
    BotAPINewMessage:
      properties:
        alert:
          description: high importance
          type: boolean
        files:
          description: the field file from the answer to each upload
          items:
            $ref: '#/components/schemas/BotAPIFile'
          type: array
        key:
          description: as the header Idempotency-Key
          type: string
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        story:
          description: 'with a title: a story, which may be longer than a message'
          type: boolean
        text:
          description: may contain markup
          type: string
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          type: string
      type: object
    BotAPIOfFile:
      properties:
        file:
          type: string
        name:
          type: string
        text:
          description: one line of plain text from the contents of the file
          type: string
      type: object
    BotAPIOutlinedReply:
      properties:
        id:
          format: int64
          type: integer
        thread_only:
          type: boolean
        version:
          format: int64
          type: integer
      type: object
    BotAPIPerson:
      properties:
        address:
          type: string
        bot:
          type: boolean
        guest:
          type: boolean
        name:
          type: string
        picture:
          format: int64
          type: integer
      type: object
    BotAPIReaction:
      properties:
        count:
          format: int64
          type: integer
        emoji:
          type: string
        people:
          items:
            $ref: '#/components/schemas/BotAPIPerson'
          type: array
      type: object
    BotAPIReactions:
      properties:
        list:
          items:
            $ref: '#/components/schemas/BotAPIReaction'
          type: array
        mine:
          items:
            type: string
          type: array
        offset:
          format: int64
          type: integer
      type: object
    BotAPIReplies:
      properties:
        count:
          format: int64
          type: integer
        last_at:
          format: date-time
          type: string
        offset:
          format: int64
          type: integer
        people:
          items:
            $ref: '#/components/schemas/BotAPIPerson'
          type: array
      type: object
    BotAPIRoom:
      properties:
        direct:
          type: boolean
        id:
          type: string
        may_post:
          type: boolean
        name:
          type: string
        topic:
          type: string
        with:
          items:
            $ref: '#/components/schemas/BotAPIPerson'
          type: array
      type: object
    BotAPIRoomMember:
      properties:
        address:
          type: string
        bot:
          type: boolean
        guest:
          type: boolean
        manager:
          type: boolean
        name:
          type: string
        picture:
          format: int64
          type: integer
        presenter:
          type: boolean
      type: object
    BotAPISpan:
      properties:
        address:
          type: string
        name:
          type: string
        style:
          type: string
        text:
          type: string
        type:
          type: string
        url:
          type: string
      type: object
    BotAPIStoredPost:
      properties:
        at:
          format: date-time
          type: string
        id:
          format: int64
          type: integer
        in_thread:
          type: boolean
        offset:
          format: int64
          type: integer
        ok:
          type: boolean
        outside:
          items:
            $ref: '#/components/schemas/BotAPIPerson'
          type: array
        spans:
          items:
            $ref: '#/components/schemas/BotAPISpan'
          type: array
      type: object
    BotAPIThread:
      properties:
        earlier:
          format: int64
          type: integer
        followed:
          $ref: '#/components/schemas/BotAPIFollowedThread'
        messages:
          items:
            $ref: '#/components/schemas/BotAPIMessage'
          type: array
        outline:
          items:
            $ref: '#/components/schemas/BotAPIOutlinedReply'
          type: array
        replies:
          $ref: '#/components/schemas/BotAPIReplies'
        root:
          format: int64
          type: integer
      type: object
    BotAPIToken:
      properties:
        name:
          type: string
        room:
          type: string
        token:
          type: string
        webhook:
          type: string
      type: object
    BotAPIUpload:
      properties:
        file:
          $ref: '#/components/schemas/BotAPIFile'
        received:
          format: int64
          type: integer
      type: object
    BotRemoved:
      properties:
        offset:
          format: int64
          type: integer
        user:
          type: string
      type: object
    BotSecret:
      properties:
        token:
          type: string
        try:
          description: a shell command that uses the token
          type: string
        user:
          type: string
        webhook:
          description: URL of the incoming webhook; it contains the token
          type: string
      type: object
    BotToken:
      properties:
        address:
          description: of the client that asked for it
          type: string
        client:
          description: its user agent
          type: string
        id:
          description: among the sign-ins of the user
          type: string
        issued_by:
          description: the administrator who got it
          type: string
        room:
          description: 'name; empty: the room was removed'
          type: string
        room_id:
          type: string
        since:
          type: string
        user:
          type: string
      type: object
    Bridge:
      properties:
        and:
          description: the same of the second side
          items:
            $ref: '#/components/schemas/RoomName'
          type: array
        and_count:
          format: int64
          type: integer
        between:
          description: the first 10 rooms of the first side
          items:
            $ref: '#/components/schemas/RoomName'
          type: array
        between_count:
          format: int64
          type: integer
        name:
          description: the display name, or else the address
          type: string
        user:
          type: string
      type: object
    BucketFault:
      properties:
        name:
          description: its address
          type: string
        text:
          description: what follows the name in a sentence
          type: string
        what:
          description: missing, altered, marker (deleted), version, lock (weak), hold, archived or foreign
          type: string
      type: object
    BucketLine:
      properties:
        data:
          contentEncoding: base64
          description: part of the file
          type: string
        delivery:
          allOf:
            - $ref: '#/components/schemas/FeedDelivery'
          description: in a bucket, it follows its files and faults
        ended:
          description: 'true in the last line: the answer is complete'
          type: boolean
        fault:
          $ref: '#/components/schemas/BucketFault'
        file:
          description: name of a file; its parts come in order
          type: string
        files_of_other_timelines:
          description: for the same events; they are left out
          format: int64
          type: integer
        note:
          description: says what was not checked
          type: string
      type: object
    CaseCount:
      properties:
        file_bytes:
          format: int64
          type: integer
        files:
          description: that were shared, and that the pool still has
          format: int64
          type: integer
        hits:
          description: versions of messages that have the terms, also withheld ones
          format: int64
          type: integer
        listed:
          description: messages that are only listed; messages leaves them out
          format: int64
          type: integer
        marked:
          description: the first 1000 that are withheld for a legal hold's mark
          items:
            $ref: '#/components/schemas/CaseMark'
          type: array
        messages:
          description: each correction and withdrawal counts
          format: int64
          type: integer
        notes:
          description: who is left out, such as earlier owners; one note a line
          type: string
        people:
          description: who wrote them
          format: int64
          type: integer
        quotations:
          description: the first 1000 that are withheld as quotations
          items:
            $ref: '#/components/schemas/CaseMark'
          type: array
        rooms:
          description: with these messages
          format: int64
          type: integer
        unsearched:
          description: 'with filter: the rows of unsearched.csv'
          items:
            $ref: '#/components/schemas/UnsearchedFile'
          type: array
        withheld:
          description: messages in withheld rooms, which the other numbers leave out
          format: int64
          type: integer
        withheld_messages:
          description: single messages, with versions and quotations
          format: int64
          type: integer
      type: object
    CaseMark:
      properties:
        hold:
          description: the legal hold that marks it
          type: string
        message_id:
          format: int64
          type: integer
        room_id:
          type: string
        room_name:
          type: string
      type: object
    Category:
      properties:
        allowed_members:
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        archive_feeds:
          description: 'feeds whose delay archive_lag limits; empty: all that archive the room'
          items:
            type: string
          type: array
        archive_lag:
          description: 'posts are blocked while an archive is further behind; 0s: never'
          type: string
        category:
          description: name
          type: string
        chat_history:
          description: users can read earlier messages; compliance gets messages in any case
          type: boolean
        corrections:
          description: authors can correct and delete their messages for 24 hours
          type: boolean
        creators:
          description: may create rooms in this category
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        denied_members:
          description: denied even if they are allowed
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        description:
          type: string
        direct_conversations:
          description: the people whom it admits can have direct conversations in it
          type: boolean
        file_bytes:
          description: size of the files of its rooms
          format: int64
          type: integer
        file_quota:
          description: 'maximum total size of the files of its rooms; empty: no limit'
          type: string
        file_upload:
          type: boolean
        guests:
          description: guests can be members of its rooms, which are all secret
          type: boolean
        id:
          type: string
        invitations:
          type: boolean
        keep_at_least_days:
          description: 'days before which nothing erases a message or file of its rooms; 0: none'
          format: int64
          type: integer
        retention_days:
          description: 'days for which messages of its rooms are kept; 0: for ever'
          format: int64
          type: integer
        revision:
          format: int64
          type: integer
        rooms:
          description: number of rooms
          format: int64
          type: integer
        silenced:
          description: 'why posts are blocked now, at least in some rooms; empty: they are not'
          type: string
      type: object
    CategoryArchives:
      properties:
        categories:
          description: their number
          format: int64
          type: integer
        feeds:
          items:
            type: string
          type: array
      type: object
    CategoryChange:
      properties:
        allowed_members:
          $ref: '#/components/schemas/ListChange'
        archive_feeds:
          description: 'names of feeds; empty: all that archive the room'
          items:
            type: string
          type: array
        archive_lag:
          description: '15m, 1h30m, 00:15:00; 1 s to 30 days, longer than the interval of the feeds; 0s: off'
          type: string
        chat_history:
          type: boolean
        corrections:
          description: authors can correct and delete their messages for 24 hours; on in a new category
          type: boolean
        creators:
          $ref: '#/components/schemas/ListChange'
        denied_members:
          $ref: '#/components/schemas/ListChange'
        description:
          description: what the category is for, at most 256 characters
          type: string
        direct_conversations:
          description: the people whom it admits can have direct conversations in it; off in a new category
          type: boolean
        file_quota:
          description: 'maximum total size of the files of its rooms, such as 500 MB or 10GB; 0: no limit'
          type: string
        file_upload:
          type: boolean
        guests:
          description: guests can be members of its rooms, which must all be secret
          type: boolean
        invitations:
          type: boolean
        keep_at_least_days:
          description: 'days before which nothing erases a message or file, at most retention_days; 0: none. A lower number applies only to later messages'
          format: int64
          type: integer
        name:
          description: unique in the pool, at most 256 characters; required in a new category
          type: string
        retention_days:
          description: '1 to 36525; 0: for ever'
          format: int64
          type: integer
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
      type: object
    CategoryGap:
      properties:
        archive:
          description: 'all_rooms; paused: only by paused feeds; some_rooms; none'
          type: string
        category:
          type: string
        id:
          type: string
        keep_at_least_days:
          description: 'the minimum retention; 0: none'
          format: int64
          type: integer
      type: object
    ClearRoom:
      properties:
        end_date:
          description: remove messages posted at or before this time, RFC 3339; required
          type: string
      type: object
    CloseItems:
      properties:
        items:
          description: at most 50 items that were displayed to the caller
          items:
            type: string
          type: array
        note:
          description: required for a violation (the action taken) or a correction (why)
          type: string
        verdict:
          description: no-issue, false-positive or violation
          type: string
      type: object
    ComparedCopy:
      properties:
        path:
          type: string
        problem:
          type: string
        until:
          description: 'time of its last event before any gap; empty: it could not be compared'
          type: string
      type: object
    Comparison:
      properties:
        contents:
          allOf:
            - $ref: '#/components/schemas/Contents'
          description: 'counted in the source; absent: they were not compared'
        doubled:
          description: messages that it has more than once
          format: int64
          type: integer
        equal:
          description: both sides have the same hash, and no content is missing
          type: boolean
        found:
          description: messages in the source, with those that the converter has left out
          format: int64
          type: integer
        missing:
          description: messages that the pool has never had
          format: int64
          type: integer
        name:
          type: string
        notes:
          items:
            $ref: '#/components/schemas/Note'
          type: array
        pool:
          $ref: '#/components/schemas/Tally'
        room:
          description: its id in the pool
          type: string
        source:
          $ref: '#/components/schemas/Tally'
      type: object
    Compliance:
      properties:
        adapter_name:
          type: string
        adapter_output_directory:
          type: string
        adapter_type:
          description: lyncxml, or the type of Microsoft's adapter for XML; others archive nothing
          type: string
        add_chat_room_details:
          type: boolean
        add_user_details:
          type: boolean
        create_file_attachments_manifest:
          type: boolean
        custom_configuration:
          description: XSLT; it is stored and not applied
          type: string
        effective:
          description: 'it applies to the pool: the most specific scope wins as a whole'
          type: boolean
        feed:
          description: 'feed that archives for the configuration; empty: it archives nothing'
          type: string
        identity:
          type: string
        one_chat_room_per_output_file:
          type: boolean
        revision:
          description: '0: not set, the values are defaults'
          format: int64
          type: integer
        run_interval:
          description: interval between two runs, such as 15m0s
          type: string
      type: object
    ComplianceChange:
      properties:
        adapter_name:
          type: string
        adapter_output_directory:
          type: string
        adapter_type:
          type: string
        add_chat_room_details:
          type: boolean
        add_user_details:
          type: boolean
        create_file_attachments_manifest:
          type: boolean
        custom_configuration:
          type: string
        identity:
          description: POST only
          type: string
        one_chat_room_per_output_file:
          type: boolean
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        run_interval:
          description: 1 minute to 30 days, as 15m, 1h30m or [days.]hh:mm:ss; default 15 minutes
          type: string
      type: object
    ComplianceOverview:
      properties:
        approvals_on:
          description: risky changes need a second administrator
          type: boolean
        barriers:
          description: information barriers
          format: int64
          type: integer
        categories:
          description: all categories
          format: int64
          type: integer
        gaps:
          description: categories without an archive or a minimum retention, by name
          items:
            $ref: '#/components/schemas/CategoryGap'
          type: array
        holds:
          description: legal holds in force
          format: int64
          type: integer
        open_requests:
          description: requests that the caller can see, without lapsed ones
          format: int64
          type: integer
        open_review_items:
          description: items that are not closed
          format: int64
          type: integer
        overdue_review_items:
          format: int64
          type: integer
        review_problems:
          description: for people, with what to do
          items:
            type: string
          type: array
        review_unknown:
          description: why the items could not be counted
          type: string
        subject_problems:
          description: controls that no longer cover what they name
          items:
            $ref: '#/components/schemas/Finding'
          type: array
        waiting_crossings:
          description: wall crossings that wait for an approval
          format: int64
          type: integer
        without_files:
          description: 'policies and feeds that skip shared files; ok: on purpose'
          items:
            $ref: '#/components/schemas/Finding'
          type: array
      type: object
    Condition:
      properties:
        chain:
          description: the groups and units that lead from the user to the entry of a list, which is last
          items:
            $ref: '#/components/schemas/WhoObject'
          type: array
        check:
          description: account, policy, allowed, denied, room, member, wall; the last one is result
          type: string
        ok:
          type: boolean
        rule:
          type: string
        text:
          type: string
      type: object
    Configuration:
      properties:
        default_chat_history:
          description: messages that a client gets at a join, 1 to 500
          format: int64
          type: integer
        default_keep_at_least_days:
          description: minimum retention of new categories
          format: int64
          type: integer
        effective:
          description: 'it applies to the pool: the most specific scope wins as a whole'
          type: boolean
        file_quota:
          description: 'maximum total size of all files of the pool; empty: no limit'
          type: string
        identity:
          type: string
        max_file_size_kb:
          format: int64
          type: integer
        message_size_limit:
          description: bytes of UTF-8 text
          format: int64
          type: integer
        participant_update_limit:
          description: a room with more users shows no roster
          format: int64
          type: integer
        revision:
          description: '0: not set, the values are defaults'
          format: int64
          type: integer
        room_management_url:
          description: 'empty: the pool''s own pages'
          type: string
        search_limit:
          description: maximum number of results of a search
          format: int64
          type: integer
        story_size_limit:
          description: bytes of UTF-8 text
          format: int64
          type: integer
      type: object
    ConfigurationChange:
      properties:
        default_chat_history:
          description: 1 to 500, default 30
          format: int64
          type: integer
        default_keep_at_least_days:
          description: 'of new categories; only global; 0: none'
          format: int64
          type: integer
        file_quota:
          description: 'maximum total size of all files of the pool, such as 500 GB or 2TB; 0 (default): no limit'
          type: string
        identity:
          description: POST only
          type: string
        max_file_size_kb:
          description: 0 to 4294967295, default 20000
          format: int64
          type: integer
        message_size_limit:
          description: 128 to 64000, default 8000
          format: int64
          type: integer
        participant_update_limit:
          description: 0 to 1000000, default 75
          format: int64
          type: integer
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        room_management_url:
          description: http or https, default empty
          type: string
        search_limit:
          description: 1 to 10000, default 999
          format: int64
          type: integer
        story_size_limit:
          description: 128 to 64000, default 64000
          format: int64
          type: integer
      type: object
    ContentPolicy:
      properties:
        action:
          description: flag, warn or block
          type: string
        categories:
          description: 'where it applies; none: everywhere'
          items:
            type: string
          type: array
        exact_case:
          description: words and phrases match only in their own case
          type: boolean
        files:
          description: it also checks the contents of uploaded files
          type: boolean
        name:
          type: string
        notes:
          description: 'for people: what it names, but no longer covers'
          items:
            type: string
          type: array
        notice:
          description: for the author of a text that is warned of or blocked
          type: string
        operators:
          description: a line may have AND, OR, NOT and NEAR/5
          type: boolean
        revision:
          format: int64
          type: integer
        term_count:
          format: int64
          type: integer
        terms:
          description: not in a list of policies
          items:
            type: string
          type: array
        unreadable:
          description: 'allow, flag-documents, flag or block: for an unreadable file'
          type: string
        users:
          description: 'whose texts it checks; none: everybody''s'
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
      type: object
    ContentPolicyChange:
      properties:
        action:
          description: flag, warn or block
          type: string
        category:
          description: 'names or GUIDs; none: everywhere'
          items:
            type: string
          type: array
        create:
          description: fail if the policy exists
          type: boolean
        encoding:
          description: code page of that file, if it is not UTF-8 or UTF-16
          type: string
        exact_case:
          description: words and phrases match only in their own case
          type: boolean
        files:
          description: also check the contents of uploaded files
          type: boolean
          x-default: true
        notice:
          description: for the author of a text that is warned of or blocked
          type: string
        operators:
          description: a line may have AND, OR, NOT and NEAR/5
          type: boolean
          x-default: true
        revision:
          description: fail if the policy has another revision
          format: int64
          type: integer
        terms:
          description: each a word, prefix*, phrase, /pattern/ or !exception
          items:
            type: string
          type: array
        terms_file:
          description: 'instead of terms: a text or CSV file, in base64'
          type: string
        unreadable:
          description: allow, flag-documents, flag or block
          type: string
          x-default: flag-documents
        user:
          description: 'accounts, groups, units or domains; none: everybody'
          items:
            type: string
          type: array
      type: object
    ContentPolicyOrContentPolicyTrial:
      anyOf:
        - $ref: '#/components/schemas/ContentPolicy'
        - $ref: '#/components/schemas/ContentPolicyTrial'
    ContentPolicyTrial:
      properties:
        erased:
          description: skipped, because the author's text was erased or replaced
          format: int64
          type: integer
        files:
          allOf:
            - $ref: '#/components/schemas/TrialOnFiles'
          description: only for a policy that checks files
        imported_checked:
          description: of the checked messages, those that were imported
          format: int64
          type: integer
        matched:
          description: of these, those that match
          format: int64
          type: integer
        messages:
          description: versions of messages that were checked
          format: int64
          type: integer
        needs_approval:
          description: what in the change needs four-eyes approval
          items:
            type: string
          type: array
        since:
          type: string
        terms:
          description: those that occur, with the most hits first
          items:
            $ref: '#/components/schemas/TermHits'
          type: array
        terms_without_hits:
          description: the others, without exceptions
          format: int64
          type: integer
        what_if:
          type: boolean
      type: object
    Contents:
      properties:
        code:
          allOf:
            - $ref: '#/components/schemas/Presence'
          description: pieces of code, compared byte for byte
        files:
          allOf:
            - $ref: '#/components/schemas/Presence'
          description: those whose content the source has, compared by their SHA-256
        words:
          $ref: '#/components/schemas/Presence'
      type: object
    CorrectedLater:
      properties:
        first:
          description: when the first was corrected or withdrawn
          type: string
        last:
          type: string
        messages:
          format: int64
          type: integer
      type: object
    Crosser:
      properties:
        user:
          description: 'who crosses: an address or a display name; required'
          type: string
      type: object
    Crossing:
      properties:
        approved_at:
          type: string
        approved_by:
          type: string
        asked_at:
          type: string
        asked_by:
          type: string
        name:
          description: the display name, or else the address
          type: string
        reason:
          type: string
        revision:
          format: int64
          type: integer
        room_id:
          type: string
        room_name:
          type: string
        state:
          description: waiting (for the approval) or approved
          type: string
        until:
          type: string
        user:
          type: string
        walls:
          description: names of those that it crosses
          items:
            type: string
          type: array
      type: object
    CrossingApproval:
      properties:
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        user:
          description: 'who crosses: an address or a display name; required'
          type: string
      type: object
    Deed:
      properties:
        approver:
          allOf:
            - $ref: '#/components/schemas/Actor'
          description: the second administrator, if the change needed one
        at:
          type: string
        before:
          description: 'of a change of settings: the event with the earlier settings'
          type: object
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        event:
          description: as in GET /log/events, but without the text of a message
          type: object
        message_id:
          description: a message of that room that it is about
          format: int64
          type: integer
        more:
          description: further events of that kind which the person caused at once, as in an import
          format: int64
          type: integer
        name:
          description: for people
          type: string
        offset:
          description: of its event; of the first one, if there are more
          format: int64
          type: integer
        room_id:
          type: string
        room_name:
          type: string
        via:
          description: 'of a privileged read: its credential and network address'
          type: string
        what:
          description: in plain words
          type: string
        why:
          description: the reason or purpose that was given
          type: string
      type: object
    DeletionPause:
      properties:
        cause:
          description: restore, recovery, rollback or clock
          type: string
        offset:
          description: of the event that began the pause
          format: int64
          type: integer
        since:
          type: string
        text:
          description: what has happened, and what to check
          type: string
      type: object
    DeletionStatus:
      properties:
        closed:
          description: the pool admits only administrators
          type: boolean
        objections:
          description: what else holds deletion back on this node; it ends by itself
          items:
            type: string
          type: array
        pauses:
          description: they last until POST /resume
          items:
            $ref: '#/components/schemas/DeletionPause'
          type: array
      type: object
    DeviceRule:
      properties:
        accounts:
          description: that have a device password
          format: int64
          type: integer
        by_front_ends:
          description: devices that are signed in by the word of a trusted front end
          format: int64
          type: integer
        required:
          description: SIP devices can sign in only with device passwords
          type: boolean
        without:
          description: accounts with a SIP device that has signed in in another way
          items:
            type: string
          type: array
      type: object
    Digest:
      properties:
        chain:
          description: of the log, in hex
          type: string
        index_marker:
          description: the last marker of the verifiable index on this node
          format: int64
          type: integer
        index_root:
          description: the root that this node has computed there, in hex
          type: string
        node:
          type: string
        offset:
          format: int64
          type: integer
        state:
          description: 'hexadecimal hash of the room state; empty: only the log can be compared'
          type: string
        version:
          description: version of the program; states are compared only between equal versions
          type: string
      type: object
    Directory:
      properties:
        accounts:
          description: at the last good sync
          format: int64
          type: integer
        address_from:
          description: 'empty: msRTCSIP-PrimaryUserAddress, proxyAddresses, mail'
          items:
            type: string
          type: array
        age_seconds:
          description: since the last good sync
          format: int64
          type: integer
        base:
          type: string
        bind_dn:
          type: string
        ca_set:
          description: it has certificates of its own to trust; otherwise those of the system count
          type: boolean
        confirm:
          description: the code that lets a stopped run go on
          type: string
        directory:
          type: string
        entries:
          allOf:
            - $ref: '#/components/schemas/DirectoryTotals'
          description: at the last complete read
        every:
          description: 'time between runs; 0s: only when asked'
          type: string
        filter:
          description: LDAP filter for the people who get accounts
          type: string
        filter_doubt:
          description: why no account is created or enabled
          type: string
        filtered_enabled:
          description: enabled accounts of filtered-out people
          type: string
        groups:
          description: at the last good sync
          format: int64
          type: integer
        kept_access:
          description: warnings about access that no sync ends
          items:
            type: string
          type: array
        last_error:
          description: 'why the last run failed or stopped; empty: it was good'
          type: string
        last_good_run:
          description: when the last run ended after which the pool agreed with the directory
          format: date-time
          type: string
        last_run:
          description: when the last run ended
          format: date-time
          type: string
        members:
          allOf:
            - $ref: '#/components/schemas/DirectoryTotals'
          description: of groups, at the last complete read
        no_addresses:
          description: a warning that nobody has an address any more
          type: string
        odd:
          description: entries that were set aside, or not taken as they are
          format: int64
          type: integer
        pending:
          allOf:
            - $ref: '#/components/schemas/PendingLeavers'
          description: only between nodes
        revision:
          format: int64
          type: integer
        set_aside:
          description: the first 100 odd entries
          items:
            $ref: '#/components/schemas/OddEntry'
          type: array
        state:
          description: ok, failing, stopped (it waits for a confirmation), or waiting (no run is known)
          type: string
        suspect_tokens:
          description: admin tokens that a password thief may have
          items:
            type: string
          type: array
        unavailable_servers:
          description: at the last sync, each with the cause
          items:
            type: string
          type: array
        uncounted:
          description: why the totals leave out entries of other classes
          type: string
        units:
          description: at the last good sync
          format: int64
          type: integer
        unknown_state:
          description: accounts whose state cannot be read
          items:
            $ref: '#/components/schemas/SkipReason'
          type: array
        unresolved:
          description: denied groups with members that the pool cannot know
          items:
            $ref: '#/components/schemas/OddEntry'
          type: array
        unresolved_at:
          description: when unresolved last changed without a sync
          format: date-time
          type: string
        url:
          description: several servers are separated by blanks
          type: string
      type: object
    DirectoryChange:
      properties:
        address_from:
          description: attributes for the SIP address, the best first
          items:
            type: string
          type: array
        base:
          type: string
        bind_dn:
          type: string
        ca:
          description: 'certificates to trust, in PEM; empty: those of the system'
          type: string
        every:
          description: 'time between syncs; default 5m; 0: only when asked'
          type: string
        filter:
          description: 'LDAP filter for the people who get accounts; empty: everybody'
          type: string
        password:
          description: needed again with another url, bind_dn or ca
          type: string
        url:
          description: ldaps://HOST, or ldap://HOST for StartTLS; blanks separate servers
          type: string
      type: object
    DirectoryChanges:
      properties:
        changed:
          description: events
          format: int64
          type: integer
        changes:
          description: the first 200, for people
          items:
            type: string
          type: array
        created:
          format: int64
          type: integer
        disabled:
          format: int64
          type: integer
        enabled:
          format: int64
          type: integer
        joined:
          format: int64
          type: integer
        left:
          format: int64
          type: integer
        renamed:
          format: int64
          type: integer
        updated:
          format: int64
          type: integer
      type: object
    DirectoryImported:
      properties:
        changed:
          description: events that were written, or would be with what_if
          format: int64
          type: integer
        coverage:
          description: 'for people: whose messages are less protected afterwards'
          items:
            type: string
          type: array
        duplicates:
          description: 'for people: who may have a second account afterwards'
          items:
            type: string
          type: array
        offset:
          description: 'offset of the last event; 0: none'
          format: int64
          type: integer
        rows:
          format: int64
          type: integer
        tokens:
          description: 'for people: the tokens that outlast the access of their issuers'
          items:
            type: string
          type: array
        unconfirmed:
          description: nodes that have not applied it yet, and why
          type: string
        walls:
          description: 'for people: who is on both sides of a barrier, or changes side'
          items:
            type: string
          type: array
        what_if:
          type: boolean
      type: object
    DirectoryPictures:
      properties:
        changed:
          description: pictures that were copied or removed
          format: int64
          type: integer
        example:
          description: an account with an unreadable picture, and the cause
          type: string
        failure:
          description: why the pictures are not up to date; the rest is still applied
          type: string
        unreadable:
          description: pictures that are too large, or no JPEG, PNG or GIF
          format: int64
          type: integer
        waiting:
          description: left for the next sync
          format: int64
          type: integer
      type: object
    DirectoryRun:
      properties:
        accounts:
          description: in the directory
          format: int64
          type: integer
        changed:
          description: events
          format: int64
          type: integer
        changes:
          description: the first 200, for people
          items:
            type: string
          type: array
        confirm:
          description: the code that confirms them
          type: string
        coverage:
          description: 'for people: whose messages are less protected afterwards'
          items:
            type: string
          type: array
        created:
          description: accounts, groups and units
          format: int64
          type: integer
        directory:
          type: string
        disabled:
          format: int64
          type: integer
        duplicates:
          description: 'for people: who may have a second account afterwards'
          items:
            type: string
          type: array
        enabled:
          format: int64
          type: integer
        entries:
          allOf:
            - $ref: '#/components/schemas/DirectoryTotals'
          description: that the server has sent
        failure:
          description: why it failed; see the field meanwhile for its changes
          type: string
        filter_doubt:
          description: why no account is created or enabled
          type: string
        filtered_enabled:
          description: enabled accounts of filtered-out people
          type: string
        groups:
          description: in the directory
          format: int64
          type: integer
        joined:
          description: new memberships
          format: int64
          type: integer
        kept_access:
          description: warnings about access that no sync ends
          items:
            type: string
          type: array
        left:
          description: memberships that end
          format: int64
          type: integer
        meanwhile:
          allOf:
            - $ref: '#/components/schemas/DirectoryChanges'
          description: what a stopped or failed sync has applied
        members:
          allOf:
            - $ref: '#/components/schemas/DirectoryTotals'
          description: of the groups that the server has sent
        no_addresses:
          description: a warning that nobody has an address any more
          type: string
        no_password_times:
          description: no entry shows when its password was set
          type: boolean
        odd:
          description: entries that were set aside, or not taken as they are
          format: int64
          type: integer
        offset:
          description: 'of the last event; 0: none'
          format: int64
          type: integer
        pictures:
          $ref: '#/components/schemas/DirectoryPictures'
        questions:
          description: what needs a confirmation
          items:
            type: string
          type: array
        renamed:
          description: accounts with a new address
          format: int64
          type: integer
        set_aside:
          description: the first 100 odd entries
          items:
            $ref: '#/components/schemas/OddEntry'
          type: array
        signed_out:
          description: sign-ins that end because of a changed password
          format: int64
          type: integer
        stopped:
          description: it waits for a confirmation; the counts are those of the whole sync
          type: boolean
        tokens:
          description: 'for people: the tokens that outlast the access of their issuers'
          items:
            type: string
          type: array
        unavailable_servers:
          description: each with the cause
          items:
            type: string
          type: array
        unconfirmed:
          description: nodes that have not applied it yet, and why
          type: string
        uncounted:
          description: why the totals leave out entries of other classes
          type: string
        units:
          description: in the directory
          format: int64
          type: integer
        unknown_state:
          description: accounts whose state cannot be read
          items:
            $ref: '#/components/schemas/SkipReason'
          type: array
        unresolved:
          description: denied groups with members that the pool cannot know
          items:
            $ref: '#/components/schemas/OddEntry'
          type: array
        updated:
          description: accounts, groups and units with other changes
          format: int64
          type: integer
        walls:
          description: who is on both sides of a barrier or changes side; missing sides
          items:
            type: string
          type: array
        what_if:
          type: boolean
      type: object
    DirectoryTotals:
      properties:
        imported:
          format: int64
          type: integer
        reasons:
          description: the most frequent first
          items:
            $ref: '#/components/schemas/SkipReason'
          type: array
        skipped:
          description: the sum of the counts of the reasons
          format: int64
          type: integer
        total:
          description: imported plus skipped
          format: int64
          type: integer
      type: object
    DownloadStatus:
      properties:
        advice:
          description: what the sender can do about it
          items:
            type: string
          type: array
        file:
          description: the name of the zip file
          type: string
        reason:
          description: why the download has failed, or is unchecked
          type: string
        state:
          description: unknown, sending, checking, done, unchecked (sent, but not checked) or failed
          type: string
        verdict:
          allOf:
            - $ref: '#/components/schemas/Verdict'
          description: what the recipient's parley-verify will say
        warning:
          description: what the node knows, but the verdict cannot show
          type: string
      type: object
    DueDeletion:
      properties:
        backups:
          description: old files that the next scheduled backup removes
          items:
            type: string
          type: array
        contents:
          description: stored contents that belong to no file, on this node or in the bucket
          format: int64
          type: integer
        file_bytes:
          format: int64
          type: integer
        files:
          description: shared files that no message links to, or only expired messages
          format: int64
          type: integer
        messages:
          description: expired messages of all rooms, including those that wait for a feed
          format: int64
          type: integer
        rooms:
          description: rooms with expired messages or due files, by name
          items:
            $ref: '#/components/schemas/DueRoom'
          type: array
        uncounted:
          description: what is due or may be due, and could not be counted
          items:
            type: string
          type: array
      type: object
    DueRoom:
      properties:
        files:
          format: int64
          type: integer
        held:
          description: further expired messages that a legal hold or a minimum retention keeps
          format: int64
          type: integer
        messages:
          description: expired messages that nothing keeps
          format: int64
          type: integer
        name:
          type: string
        room:
          type: string
        until:
          description: messages up to this time have expired
          type: string
        waiting:
          description: those of them that are purged only after a feed has delivered them
          format: int64
          type: integer
      type: object
    DuplicateAccount:
      properties:
        other:
          description: an account that may be the same person's
          type: string
        user:
          type: string
        why:
          description: for people
          type: string
      type: object
    EarlyClock:
      properties:
        confirmed:
          description: 'with confirm_clock: new events get the time of the clock'
          type: boolean
        holds:
          description: active legal holds that begin after now, and would miss new messages
          items:
            type: string
          type: array
        last_event:
          type: string
        now:
          type: string
      type: object
    Effect:
      properties:
        erased:
          description: messages that it erases or replaces, or that expire by it at once
          format: int64
          type: integer
        people:
          description: who loses coverage, by address; at most 1000
          items:
            $ref: '#/components/schemas/PersonEffect'
          type: array
        people_count:
          description: the number of all these people
          format: int64
          type: integer
        released:
          description: messages that leave a legal hold
          format: int64
          type: integer
        replacement:
          description: the text that is put in the place of the messages
          type: string
        room_count:
          description: the number of all these rooms
          format: int64
          type: integer
        rooms:
          description: that have such messages, those with the most first; at most 1000
          items:
            $ref: '#/components/schemas/RoomEffect'
          type: array
        summary:
          description: 'for people: the other fields in sentences'
          items:
            type: string
          type: array
        unavailable:
          description: why nothing was counted; the numbers then mean nothing
          type: string
        uncounted_rooms:
          description: rooms that it reaches, and that were too long to count
          format: int64
          type: integer
      type: object
    Endpoint:
      properties:
        display_name:
          type: string
        endpoint:
          description: the address
          type: string
      type: object
    EndpointChange:
      properties:
        display_name:
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        sip_address:
          description: required
          type: string
      type: object
    EnrolmentLink:
      properties:
        expires:
          type: string
        link:
          description: shown only here; the pool keeps a hash
          type: string
        user:
          type: string
      type: object
    EraseSearches:
      properties:
        offset:
          description: of one such event
          format: int64
          type: integer
        offsets:
          description: of the events that record the searches; at most 100
          items:
            format: int64
            type: integer
          type: array
      type: object
    ErasedTexts:
      properties:
        count:
          description: missing if it could reveal a report or a flag
          format: int64
          type: integer
        kind:
          type: string
      type: object
    EscalateItem:
      properties:
        note:
          description: what the next person should look at; required
          type: string
      type: object
    FactorRule:
      properties:
        enrolled:
          description: accounts with a role and a passkey or an authenticator app
          items:
            type: string
          type: array
        everybody:
          description: all people need a second factor, in every client
          type: boolean
        locked_out:
          description: who can neither show nor enrol one, and why
          items:
            type: string
          type: array
        lose_sip:
          description: people whose SIP devices need new passwords
          items:
            type: string
          type: array
        lose_tokens:
          description: people whose tokens stop until they enrol
          items:
            type: string
          type: array
        must_enrol:
          description: people without a known second factor
          items:
            type: string
          type: array
        not_enrolled:
          description: the other accounts with a role
          items:
            type: string
          type: array
        required:
          description: accounts with a role need a second factor to use the console
          type: boolean
      type: object
    FactorsReset:
      properties:
        offset:
          format: int64
          type: integer
        user:
          type: string
      type: object
    Feed:
      properties:
        adapter:
          type: string
        backlog:
          description: events after the last receipt
          format: int64
          type: integer
        categories:
          items:
            type: string
          type: array
        configured:
          description: 'where the feed is configured: log, or file (the nodes'' configuration files)'
          type: string
        cut_first:
          description: 'first event of the cut that is being delivered; 0: none'
          format: int64
          type: integer
        cut_last:
          format: int64
          type: integer
        epoch:
          format: int64
          type: integer
        every:
          description: 'time between two deliveries; 0s: deliver as events come'
          type: string
        failures:
          description: attempts that failed since the last success
          format: int64
          type: integer
        feed:
          type: string
        files_error:
          description: missing, altered or foreign files, with advice
          type: string
        folder:
          description: of the last delivery in a locked bucket, as s3://BUCKET/FOLDER
          type: string
        held_files:
          description: files in the deliveries under legal hold, without proofs
          format: int64
          type: integer
        holds_checked:
          description: when held files without a lock were last all checked
          type: string
        holds_error:
          description: why legal holds do not reach all files in its bucket
          type: string
        kinds:
          description: 'only these kinds of events; empty: all'
          items:
            type: string
          type: array
        last_at:
          description: 'time of the last receipt; empty: none yet'
          type: string
        last_error:
          description: error of the last attempt; empty after a success
          type: string
        last_file:
          description: 'file name of the last receipt; empty: there was nothing to write'
          type: string
        last_version:
          description: of last_file there
          type: string
        legal_holds:
          description: 'in its bucket: setting, set, releasing, release_waits'
          type: string
        locked_until:
          description: nobody can delete the last delivery before then
          type: string
        max_events:
          description: 'maximum number of events in a cut; 0: the default'
          format: int64
          type: integer
        missing_held_files:
          description: files and proofs gone before their hold
          format: int64
          type: integer
        off_data_disk:
          description: its owner delivers to another disk or machine
          type: boolean
        offset:
          description: of the last receipt
          format: int64
          type: integer
        oldest_age_seconds:
          type: number
        options:
          additionalProperties:
            type: string
          description: options of the adapter
          type: object
        owner:
          type: string
        reason:
          description: reason of a pause
          type: string
        refused:
          description: what the target has refused for good and nobody has released, and what to do
          type: string
        retired_up_to:
          description: deliveries up to this event may be deleted
          format: int64
          type: integer
        revision:
          format: int64
          type: integer
        rooms:
          description: 'only events in these rooms or categories; both empty: all'
          items:
            type: string
          type: array
        short_lock:
          description: says that the lock is shorter than a retention
          type: string
        state:
          description: standby (the owner did not answer), starting, catching_up, waiting, delivering, damaged (it delivers, but its archive has wrong files), failing, paused
          type: string
        template:
          description: 'template for the adapter''s output; empty: the default format'
          type: string
        untried:
          description: it has delivered nothing since it was last set or resumed, so its target may not work
          type: boolean
        wrong_files:
          description: the number of these files
          format: int64
          type: integer
      type: object
    FeedAdapter:
      properties:
        built_in:
          description: 'false: a firm has added it to its own build of parley'
          type: boolean
        files:
          description: it writes files, into a directory or a locked bucket
          type: boolean
        name:
          type: string
      type: object
    FeedChange:
      properties:
        adapter:
          description: adapter of a new feed; it cannot be changed later
          type: string
        categories:
          description: 'names or GUIDs; empty: all'
          items:
            type: string
          type: array
        create:
          description: 'make a new feed: fail if it exists'
          type: boolean
        every:
          description: '15m, 24h or 00:15:00, from 1 minute (in a demo pool 1 s) to 30 days; 0s: deliver as events come'
          type: string
        from:
          description: 'first event of a new feed: first (default), now, or an offset'
          type: string
        kinds:
          description: 'names of kinds; empty: all'
          items:
            type: string
          type: array
        max_events:
          format: int64
          type: integer
        options:
          additionalProperties:
            type: string
          description: options to change; an empty value removes an option
          type: object
        revision:
          description: fail if the feed has changed since this revision
          format: int64
          type: integer
        rooms:
          description: 'names, addresses or GUIDs; empty: all'
          items:
            type: string
          type: array
        template:
          description: 'at most 64 KiB; empty: none'
          type: string
      type: object
    FeedCut:
      properties:
        max_events:
          description: events in the open delivery then, fewer than it has
          format: int64
          type: integer
      type: object
    FeedDelivery:
      properties:
        at:
          description: time of the receipt
          type: string
        bytes:
          description: of the file with that name
          format: int64
          type: integer
        first:
          format: int64
          type: integer
        folder:
          description: 'in a locked bucket, as s3://BUCKET/FOLDER; absent: the feed had another target'
          type: string
        last:
          format: int64
          type: integer
        listed_bytes:
          description: of the files in that list, rounded up to KiB
          format: int64
          type: integer
        lock_mode:
          description: compliance or governance
          type: string
        locked_until:
          description: each object of the delivery is locked at least until then
          type: string
        name:
          description: 'of the file, or of the list of several; empty: there was nothing to write'
          type: string
        sha256:
          type: string
        version:
          description: of the object with that name
          type: string
      type: object
    FeedFile:
      properties:
        bytes:
          format: int64
          type: integer
        corrected_later:
          allOf:
            - $ref: '#/components/schemas/CorrectedLater'
          description: messages edited or withdrawn after the period
        data:
          description: part of the file in base64
          type: string
        ended:
          description: 'true in the last line: the answer is complete'
          type: boolean
        file:
          description: name of the file; its parts come in order
          type: string
        first:
          description: of the cut that has ended
          format: int64
          type: integer
        imported_later:
          allOf:
            - $ref: '#/components/schemas/ImportedLater'
          description: missing messages of the period, imported after it
        last:
          format: int64
          type: integer
        name:
          description: 'name in the receipt; empty: the range had nothing to write'
          type: string
        not_in_format:
          additionalProperties:
            format: int64
            type: integer
          description: events that the format omits; csv omits none
          type: object
        only_signed:
          description: events that only the signature vouches for
          format: int64
          type: integer
        sha256:
          type: string
      type: object
    FeedPause:
      properties:
        reason:
          type: string
      type: object
    FeedProof:
      properties:
        adapter:
          description: of the feed
          type: string
        checkpoint:
          description: signed note
          type: string
        directory:
          description: 'directory of the feed''s files on the node that answers; empty: there are no files'
          type: string
        earlier_directories:
          description: other directories to which the node that answers has delivered files of the feed
          items:
            type: string
          type: array
        format:
          description: of proof.json; nodes of 0.7 give it only here
          type: string
        keys:
          description: 'keys.json; absent: the pool has its first key'
          type: object
        locked:
          description: files of the proof are in a locked bucket, from which a node reads them back
          type: boolean
        proof:
          description: proof.json
          type: object
        retired_up_to:
          description: deliveries up to this event may be deleted
          format: int64
          type: integer
        stored:
          description: the node has /feeds/{feed}/stored; nodes of 0.7 do not
          type: boolean
      type: object
    FeedRelease:
      properties:
        mails:
          description: how many the server has refused, as the status of the feed says
          format: int64
          type: integer
        reason:
          description: where they are archived, or why they are given up
          type: string
      type: object
    FeedRetire:
      properties:
        until:
          description: a past time, RFC 3339; deliveries whose receipts are not later are retired
          type: string
      type: object
    FeedRetirement:
      properties:
        deliveries:
          description: up to the date, including those that were retired before
          format: int64
          type: integer
        feed:
          type: string
        last:
          description: the last event in them
          format: int64
          type: integer
        last_at:
          description: time of their last receipt
          type: string
        last_file:
          description: 'the last file that their receipts name; empty: they have none'
          type: string
      type: object
    FeedStatus:
      properties:
        adapter:
          type: string
        backlog:
          description: events after the last receipt
          format: int64
          type: integer
        epoch:
          format: int64
          type: integer
        failures:
          description: attempts that failed since the last success
          format: int64
          type: integer
        feed:
          type: string
        files_error:
          description: missing, altered or foreign files, with advice
          type: string
        held_files:
          description: files in the deliveries under legal hold, without proofs
          format: int64
          type: integer
        holds_checked:
          description: when held files without a lock were last all checked
          type: string
        holds_error:
          description: why legal holds do not reach all files in its bucket
          type: string
        last_error:
          description: error of the last attempt; empty after a success
          type: string
        legal_holds:
          description: 'in its bucket: setting, set, releasing, release_waits'
          type: string
        missing_held_files:
          description: files and proofs gone before their hold
          format: int64
          type: integer
        off_data_disk:
          description: its owner delivers to another disk or machine
          type: boolean
        offset:
          description: of the last receipt
          format: int64
          type: integer
        oldest_age_seconds:
          type: number
        owner:
          type: string
        reason:
          description: reason of a pause
          type: string
        refused:
          description: what the target has refused for good and nobody has released, and what to do
          type: string
        short_lock:
          description: says that the lock is shorter than a retention
          type: string
        state:
          description: standby (the owner did not answer), starting, catching_up, waiting, delivering, damaged (it delivers, but its archive has wrong files), failing, paused
          type: string
        untried:
          description: it has delivered nothing since it was last set or resumed, so its target may not work
          type: boolean
        wrong_files:
          description: the number of these files
          format: int64
          type: integer
      type: object
    FileReading:
      properties:
        failed:
          description: damaged files, and those that have reached a limit of the reader
          format: int64
          type: integer
        "on":
          type: boolean
        other_type:
          description: files of a type for which there is no reader
          format: int64
          type: integer
        partly_read:
          description: the text is too long, or a part of the file is unreadable
          format: int64
          type: integer
        password:
          description: encrypted files
          format: int64
          type: integer
        read:
          format: int64
          type: integer
        scan:
          description: files with only pictures
          format: int64
          type: integer
        waiting:
          description: files that have not been read yet
          format: int64
          type: integer
      type: object
    Finding:
      properties:
        advice:
          description: it is ok, and the text is a recommendation
          type: boolean
        caused_by:
          description: 'only of a consequence, which needs no action: the id of its cause'
          format: int64
          type: integer
        check:
          type: string
        id:
          description: only of a cause that has consequences
          format: int64
          type: integer
        nodes:
          description: 'that it is about; empty: the pool'
          type: string
        ok:
          type: boolean
        skipped:
          description: the check could not look, for a reason that needs no action
          type: boolean
        text:
          description: what was found, and what to do if it is not ok
          type: string
      type: object
    FoundMessage:
      properties:
        alert:
          type: boolean
        at:
          type: string
        author:
          description: the same as by
          type: string
        body:
          type: string
        bot:
          description: it was sent with a token
          type: boolean
        by:
          type: string
        by_admin:
          description: an administrator has put this text in the place of the author's
          type: boolean
        erased:
          type: boolean
        excerpts:
          description: 'with file_contents: of its files that have the words'
          items:
            $ref: '#/components/schemas/OfFile'
          type: array
        hidden:
          description: an administrator has hidden it from users
          type: boolean
        imported_by:
          description: who imported the message; without it, the author posted it here
          type: string
        kind:
          description: 'if it is no message: room_change, upload, blocked or text'
          type: string
        links:
          description: its files and other links
          items:
            $ref: '#/components/schemas/MessageLink'
          type: array
        message_id:
          format: int64
          type: integer
        newest:
          description: message_id of the newest version, which users see; without it, it is this one
          format: int64
          type: integer
        offset:
          format: int64
          type: integer
        originals:
          description: the messages that it forwards
          items:
            $ref: '#/components/schemas/Original'
          type: array
        pinned:
          description: only of a first version
          type: boolean
        reactions:
          description: only of a first version; those that were taken back are in the log
          items:
            $ref: '#/components/schemas/Reaction'
          type: array
        replaces:
          description: message_id of the message that this one corrects, or that its author has withdrawn
          format: int64
          type: integer
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        room:
          type: string
        room_name:
          type: string
        rtf_words:
          description: what its RTF form says, if that is something else than body
          type: string
        text:
          description: the same as body
          type: string
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          description: title of a story
          type: string
        unlogged:
          description: 'the history was off: only the log has the message'
          type: boolean
        withdrawn:
          description: the author has withdrawn the message that is named in replaces
          type: boolean
      type: object
    FrozenRoom:
      properties:
        id:
          type: string
        name:
          type: string
        written:
          description: sides that ever wrote in it, or got it from another barrier
          items:
            type: string
          type: array
      type: object
    Gain:
      properties:
        disabled:
          description: the account gets the rooms only when it is enabled
          type: boolean
        hidden:
          description: how many are secret, and hidden from the caller
          format: int64
          type: integer
        leaves:
          description: missing if the barrier itself changes
          items:
            $ref: '#/components/schemas/LeftSide'
          type: array
        name:
          description: the display name, or else the address
          type: string
        room_count:
          description: the number of all these rooms, including hidden ones
          format: int64
          type: integer
        rooms:
          description: the first 20 that a barrier kept the person out of, by name
          items:
            type: string
          type: array
        uncounted:
          description: comparing the rooms would take too long
          type: boolean
        user:
          type: string
      type: object
    Gap:
      properties:
        kind:
          type: string
        partial:
          description: the gap makes the result proven in part
          type: boolean
        text:
          type: string
      type: object
    GrantPolicy:
      properties:
        groups:
          description: the policy applies to their members, at any depth
          items:
            type: string
          type: array
        policy:
          description: name of a policy for users; null revokes the grants
          type: string
        units:
          description: organisational units; the policy applies to users in and below them
          items:
            type: string
          type: array
        users:
          description: at least one user, group or unit is required
          items:
            type: string
          type: array
      type: object
    Granted:
      properties:
        groups:
          items:
            type: string
          type: array
        offset:
          format: int64
          type: integer
        policy:
          type: string
        units:
          items:
            type: string
          type: array
        users:
          items:
            type: string
          type: array
      type: object
    Group:
      properties:
        claim_value:
          description: whoever has it in the provider's groups claim is a member
          type: string
        description:
          type: string
        directory:
          description: LDAP directory that keeps the group up to date
          type: string
        distinguished_name:
          type: string
        email:
          type: string
        group:
          description: 'principal of the group: group:GUID'
          type: string
        id:
          type: string
        member_of:
          description: groups, directly
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        members:
          description: direct members
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        name:
          type: string
        policy:
          description: chat policy that is granted to the group
          type: string
        revision:
          format: int64
          type: integer
        unit:
          description: 'distinguished name of the organisational unit; empty: the top'
          type: string
        users:
          description: number of users in it, including those of its groups
          format: int64
          type: integer
        walls:
          description: 'for people: the sides of information barriers that it is, or is part of'
          type: string
      type: object
    GroupChange:
      properties:
        claim_value:
          description: whoever has it in the groups claim is a member
          type: string
        description:
          description: what the group is for
          type: string
        email:
          type: string
        members:
          $ref: '#/components/schemas/ListChange'
        name:
          description: unique in the pool, or a distinguished name, which also names the unit; required in a new group
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        unit:
          description: 'organisational unit; empty: the top'
          type: string
      type: object
    Guess:
      properties:
        last:
          format: int64
          type: integer
        source:
          description: address of the client's host
          type: string
        streak:
          description: like wrong, but kept while the source has any wrong passwords
          format: int64
          type: integer
        user:
          type: string
        wrong:
          description: wrong passwords since the last right one
          format: int64
          type: integer
      type: object
    HeldGroup:
      properties:
        exists:
          type: boolean
        group:
          description: as in user_uri
          type: string
        name:
          description: empty if the group was removed
          type: string
      type: object
    History:
      properties:
        accepted:
          description: when a controller last accepted a password
          format: date-time
          type: string
        attempts:
          description: since the last accepted password
          items:
            $ref: '#/components/schemas/Attempt'
          type: array
      type: object
    Hold:
      properties:
        categories:
          description: categories that the room is in, or was in when the message was posted
          items:
            type: string
          type: array
        end_date:
          description: 'posted at or before; empty: open'
          type: string
        from_offset:
          description: 'messages whose event has this offset or a higher one; 0: all'
          format: int64
          type: integer
        groups:
          description: the groups in user_uri
          items:
            $ref: '#/components/schemas/HeldGroup'
          type: array
        hold:
          description: name
          type: string
        members:
          description: members of these groups, in the period or since
          items:
            type: string
          type: array
        notes:
          description: 'for people: what is not held, although one may expect it'
          items:
            type: string
          type: array
        reason:
          type: string
        release_reason:
          type: string
        released:
          type: boolean
        released_at:
          type: string
        released_by:
          type: string
        revision:
          format: int64
          type: integer
        rooms:
          description: 'messages in these rooms or categories; both empty: all'
          items:
            type: string
          type: array
        set_at:
          type: string
        set_by:
          type: string
        since:
          description: offset of the event that set it
          format: int64
          type: integer
        start_date:
          description: 'posted at or after; empty: open'
          type: string
        unresolved:
          description: 'with rooms: it keeps everybody''s messages for now'
          type: boolean
        user_uri:
          description: 'custodians: addresses, and group:ID; empty: all'
          items:
            type: string
          type: array
        with_conversations:
          description: also what others wrote in their direct conversations
          type: boolean
        with_rooms:
          description: also what they received or read in any room
          type: boolean
      type: object
    HoldChange:
      properties:
        categories:
          description: 'names or GUIDs; empty: all'
          items:
            type: string
          type: array
        create:
          description: 'make a new hold: fail if it exists'
          type: boolean
        end_date:
          description: 'RFC 3339; empty: open'
          type: string
        from_offset:
          format: int64
          type: integer
        reason:
          description: for people, at most 4096 bytes
          type: string
        remark:
          description: why the hold changes; the audit log records it, and the reason stays
          type: string
        revision:
          description: fail if the hold has changed since this revision
          format: int64
          type: integer
        rooms:
          description: 'names, addresses or GUIDs; empty: all'
          items:
            type: string
          type: array
        start_date:
          description: 'RFC 3339; empty: open'
          type: string
        user_uri:
          description: 'custodians: people, and group:NAME; empty: all'
          items:
            type: string
          type: array
        with_conversations:
          description: also what others wrote to them directly
          type: boolean
        with_rooms:
          description: also all that they received or read
          type: boolean
          x-default: true
      type: object
    Holdings:
      properties:
        named:
          description: deliveries of which it has the file that the receipt names
          items:
            $ref: '#/components/schemas/Range'
          type: array
        up_to:
          description: 'the node has looked for the deliveries up to this event; 0: it cannot tell'
          format: int64
          type: integer
        whole:
          description: deliveries of which it has all files
          items:
            $ref: '#/components/schemas/Range'
          type: array
      type: object
    ImportDirectory:
      properties:
        rows:
          items:
            $ref: '#/components/schemas/ImportRow'
          type: array
      type: object
    ImportRow:
      properties:
        address:
          description: of an account
          type: string
        company:
          type: string
        description:
          type: string
        display_name:
          type: string
        email:
          type: string
        enabled:
          type: boolean
        given_name:
          type: string
        id:
          description: GUID; an account that has it gets the address
          type: string
        kind:
          description: user, group or ou
          type: string
        lenient:
          description: ignore members that are not in the directory
          type: boolean
        line:
          description: line of the file, for messages
          format: int64
          type: integer
        member_of:
          description: groups to which the object is added
          items:
            type: string
          type: array
        members:
          description: 'of a group: replaces all members'
          items:
            type: string
          type: array
        name:
          type: string
        password:
          type: string
        remove:
          description: remove the object
          type: boolean
        surname:
          type: string
        unit:
          description: distinguished name of the organisational unit; for a unit, its parent
          type: string
      type: object
    ImportedLater:
      properties:
        first:
          description: when the first was imported
          type: string
        last:
          type: string
        messages:
          format: int64
          type: integer
      type: object
    IndirectAccess:
      properties:
        any_room:
          description: it is not limited to rooms
          type: boolean
        first:
          type: string
        kind:
          description: such as set_password, widen_feed, leave_side or change_authors
          type: string
        last:
          type: string
        name:
          description: the display name, or else the address
          type: string
        room_count:
          format: int64
          type: integer
        rooms:
          description: the first 10 of a side that the account then used, or the feed selects
          items:
            $ref: '#/components/schemas/RoomName'
          type: array
        side:
          description: 'name of their side, or of the one they had left; empty: none'
          type: string
        times:
          format: int64
          type: integer
        to_review:
          description: it qualifies the verdict of the signed report
          type: boolean
        user:
          type: string
        what:
          description: in words
          type: string
      type: object
    Insider:
      properties:
        approved_by:
          description: of a crossing
          type: string
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        from:
          description: start of the period, or the first time
          type: string
        name:
          description: for people
          type: string
        perhaps:
          description: as of a reader
          type: boolean
        through:
          description: 'of could_read: member, group (also a unit, a domain or everyone), open or crossing'
          type: string
        times:
          format: int64
          type: integer
        to:
          description: 'its end, or the last time; empty: the person still can'
          type: string
        via:
          description: as of a reader
          type: string
        what:
          description: 'could_read; or what the person did: joined, live (was in the room when something was posted), history, search, download, administrator'
          type: string
        why:
          description: in words; of an administrator, the purpose
          type: string
      type: object
    Invitation:
      properties:
        detail:
          description: 'for people: why it has failed'
          type: string
        mail_to:
          type: string
        since:
          description: when it got this status
          type: string
        status:
          description: queued, sent or failed
          type: string
        user:
          type: string
      type: object
    Invitations:
      properties:
        bad_lines:
          description: the bad lines with their header rows, to be corrected
          type: string
        outside:
          description: the domains that the field domains must confirm
          items:
            $ref: '#/components/schemas/OutsideDomain'
          type: array
        people:
          description: in the order of the list, with its bad lines
          items:
            $ref: '#/components/schemas/Invitee'
          type: array
        provider:
          description: the single sign-on provider, if the links lead there
          type: string
        warnings:
          description: 'for people: new end dates, likely refusals, two accounts'
          items:
            type: string
          type: array
        what_if:
          type: boolean
      type: object
    Invite:
      properties:
        domains:
          description: the domains besides the pool's whose people may be invited
          items:
            type: string
          type: array
        guest:
          description: the people are guests, who know only their rooms and who is in them
          type: boolean
        list:
          description: mail addresses with optional names, as from a mail program or a spreadsheet
          type: string
        no_mail:
          description: return the links instead of sending them
          type: boolean
        rooms:
          description: 'for guests: names or GUIDs of rooms in guest categories'
          items:
            type: string
          type: array
        until:
          description: 'for guests: the time at which their access ends; default: it stays'
          type: string
        without_password:
          description: 'instead of a list: the people who cannot sign in yet'
          type: boolean
      type: object
    Invitee:
      properties:
        address:
          description: in the list
          type: string
        detail:
          description: 'for people: why there is no invitation'
          type: string
        line:
          description: '0: there is no list'
          format: int64
          type: integer
        link:
          description: to pass on, if no mail is sent
          type: string
        mail_to:
          description: where the invitation is sent
          type: string
        name:
          type: string
        status:
          description: new, again, queued, skipped, exists, repeated, disabled, renamed, ambiguous, bad or failed
          type: string
        text:
          description: the start of a line that has no address
          type: string
        user:
          description: the new or existing account
          type: string
      type: object
    ItemInContext:
      properties:
        action_summary:
          description: the kinds of these actions, for people
          type: string
        action_warning:
          description: how these actions can reveal a reporter
          type: string
        actions:
          description: what was done with the text, here or elsewhere; oldest first
          items:
            $ref: '#/components/schemas/ReviewAction'
          type: array
        at:
          description: when the text was written
          type: string
        author:
          type: string
        author_name:
          type: string
        bulk_allowed:
          description: it can be closed together with other items
          type: boolean
        conversation:
          description: the message and its neighbours, oldest first
          items:
            $ref: '#/components/schemas/Said'
          type: array
        due:
          type: string
        erased:
          type: boolean
        file:
          allOf:
            - $ref: '#/components/schemas/ReviewFile'
          description: whose contents are under review, unless it was blocked
        item:
          description: its id, such as 1-4711
          type: string
        kept:
          description: a violation keeps what is left of the text until its release
          type: boolean
        matches:
          items:
            $ref: '#/components/schemas/ReviewMatch'
          type: array
        may_hide:
          description: the caller can hide the message from users
          type: boolean
        may_hold:
          description: the caller can put the text under a legal hold
          type: boolean
        may_release:
          description: the caller can release the text that a violation keeps
          type: boolean
        message_id:
          description: the version under review, if the text was posted
          format: int64
          type: integer
        note:
          description: of the last verdict, for people
          type: string
        overdue:
          type: boolean
        policies:
          description: content policies that match; erased with the text
          items:
            type: string
          type: array
        report:
          $ref: '#/components/schemas/ReviewReport'
        room:
          description: name; empty if the text is of no room
          type: string
        room_id:
          type: string
        room_removed:
          type: boolean
        sources:
          description: sample, file, flagged, overridden, blocked, reported or repeated
          items:
            type: string
          type: array
        status:
          description: open, escalated or closed
          type: string
        supervision:
          description: 'name; empty: the queue of the compliance officers'
          type: string
        texts:
          description: the texts under review; none if they were erased
          items:
            $ref: '#/components/schemas/ReviewText'
          type: array
        thread:
          description: the first message of its thread, and up to 50 on either side of it
          items:
            $ref: '#/components/schemas/Said'
          type: array
        unread:
          description: why a file was not read completely, if a policy objects
          type: string
        verdict:
          description: the latest one
          type: string
        verdicts:
          description: oldest first; the last one counts
          items:
            $ref: '#/components/schemas/ReviewVerdict'
          type: array
        written:
          description: what kind of text it is, such as message or topic
          type: string
      type: object
    ItemsReviewed:
      properties:
        count:
          description: the number of items
          format: int64
          type: integer
        items:
          items:
            type: string
          type: array
        offset:
          format: int64
          type: integer
        verdict:
          type: string
      type: object
    JobStatus:
      properties:
        deletes:
          type: boolean
        does:
          description: what the job is for
          type: string
        every_seconds:
          description: 'how often the job looks for work; 0: it runs all the time'
          type: number
        job:
          description: empty in the row of a node that has not reported its jobs
          type: string
        last_error:
          description: it stays after a later success
          type: string
        last_failure:
          format: date-time
          type: string
        last_success:
          format: date-time
          type: string
        leader_only:
          type: boolean
        node:
          type: string
        outside:
          description: whether it writes or sends to something outside the pool
          type: boolean
        state:
          description: running, waiting, failing, not-leader, paused, off-in-trial or unknown
          type: string
        subject:
          description: the feed or directory, if the job runs separately for each
          type: string
      type: object
    KeptTexts:
      properties:
        cause:
          description: a fixed word, such as hold, minimum_retention, feed or review
          type: string
        count:
          description: missing if they are not counted; there may then be none
          format: int64
          type: integer
        kind:
          type: string
        why:
          description: for people
          type: string
      type: object
    Key:
      properties:
        fingerprint:
          description: as a verdict shows it
          type: string
        key:
          description: public key (C2SP note key)
          type: string
        nodes:
          description: nodes that have it, among those that answered
          items:
            type: string
          type: array
        reason:
          description: reason why it was replaced
          type: string
        replaced_at:
          description: time of the event that replaced it
          type: string
        revoked_from:
          description: 'its checkpoints of this size or more are not valid; 0: it is not revoked'
          format: int64
          type: integer
        signed_next:
          description: it signed its successor, and so checks that key's proofs too
          type: boolean
        since:
          description: 'event that made it the active key; 0: the first key'
          format: int64
          type: integer
        state:
          description: signs, ready (on a node and never used), replaced or revoked
          type: string
        until:
          description: 'event that replaced it; 0: none'
          format: int64
          type: integer
      type: object
    Leaver:
      properties:
        any_room:
          description: meanwhile, they could read any room through the admin API
          type: boolean
        left:
          type: string
        name:
          description: the display name, or else the address
          type: string
        returned:
          type: string
        side:
          description: its name
          type: string
        used:
          description: rooms of the other side, or frozen ones, that they used before any return
          items:
            $ref: '#/components/schemas/RoomUse'
          type: array
        user:
          type: string
        wrote_to:
          description: rooms of the side that they left, to which they wrote after such a use
          items:
            $ref: '#/components/schemas/RoomUse'
          type: array
      type: object
    LeftSide:
      properties:
        side:
          description: its name
          type: string
        wall:
          description: name of the barrier
          type: string
      type: object
    Link:
      properties:
        address:
          type: string
        fault:
          description: such as refused, unreachable, large-packets, loss or flapping
          type: string
        round_trip_ms:
          description: of the last probe that succeeded
          type: number
      type: object
    ListChange:
      properties:
        add:
          description: entries to add
          items:
            type: string
          type: array
        remove:
          description: entries to remove
          items:
            type: string
          type: array
        set:
          description: replaces the list
          items:
            type: string
          type: array
      type: object
    Listed:
      properties:
        kind:
          description: user, group, unit, domain or everyone
          type: string
        name:
          type: string
        principal:
          type: string
        roles:
          items:
            type: string
          type: array
      type: object
    LogCheckpoint:
      properties:
        checkpoint:
          description: signed note (C2SP tlog-checkpoint)
          type: string
        consistency:
          description: 'with since: consistency proof from that size, hashes in base64'
          items:
            type: string
          type: array
      type: object
    Losing:
      properties:
        more:
          description: further users who may lose access; their rooms were not compared
          format: int64
          type: integer
        more_restricted:
          description: further such users
          format: int64
          type: integer
        restricted:
          description: who could no longer post or manage
          items:
            $ref: '#/components/schemas/Restriction'
          type: array
        users:
          description: by address
          items:
            $ref: '#/components/schemas/Loss'
          type: array
      type: object
    Loss:
      properties:
        categories:
          description: that would no longer admit the user
          items:
            type: string
          type: array
        chat:
          description: the user could no longer use persistent chat at all
          type: boolean
        name:
          type: string
        room_count:
          description: the number of all these rooms
          format: int64
          type: integer
        rooms:
          description: the first 5 that the user could no longer enter
          items:
            type: string
          type: array
        uncounted:
          description: the rooms were not compared, because that would take too long
          type: boolean
        user:
          type: string
      type: object
    LostChange:
      properties:
        at:
          type: string
        request:
          allOf:
            - $ref: '#/components/schemas/LostRequest'
          description: the request of this API that applies it again
        topic:
          description: such as legal hold, leaver or erasure
          type: string
        what:
          description: what is to be done, in words
          type: string
        why_not:
          description: why there is no request
          type: string
      type: object
    LostChanges:
      properties:
        changes:
          description: lost protections and erasures, in the order in which to apply them
          items:
            $ref: '#/components/schemas/LostChange'
          type: array
        compared:
          description: the set-aside data and the jsonl archives that were found
          items:
            $ref: '#/components/schemas/ComparedCopy'
          type: array
        known_until:
          description: 'later changes are unknown; empty: all after the backup are'
          type: string
        messages:
          description: lost messages
          format: int64
          type: integer
        others:
          description: further lost changes, such as new accounts and rooms
          format: int64
          type: integer
      type: object
    LostRequest:
      properties:
        body:
          type: object
        method:
          type: string
        path:
          description: its segments, not escaped
          items:
            type: string
          type: array
        query:
          type: string
        random_password:
          description: the body is a password that the caller makes up
          type: boolean
      type: object
    LostWayIn:
      properties:
        accounts:
          items:
            type: string
          type: array
        effect:
          description: 'for people: what finishing does, and which way stays open'
          type: string
      type: object
    Machine:
      properties:
        alike:
          additionalProperties:
            type: string
          description: a summary of settings that all nodes should have in common
          type: object
        asked_ms:
          description: the clock of the node that asked it, halfway between the question and the answer
          format: int64
          type: integer
        backup:
          allOf:
            - $ref: '#/components/schemas/ScheduledBackup'
          description: only of the node that makes the scheduled backups
        certificate_not_after:
          description: when its certificate ends, in seconds since 1970
          format: int64
          type: integer
        clock_ms:
          description: its clock, in milliseconds since 1970
          format: int64
          type: integer
        disk_free:
          description: bytes that it may still write to its data disk
          format: int64
          type: integer
        disk_size:
          description: 'bytes; 0: not known'
          format: int64
          type: integer
        error:
          description: why the rest is not known
          type: string
        growth_days:
          description: days of readings; a forecast needs 8
          format: int64
          type: integer
        growth_per_day:
          description: bytes by which its data disk fills in a day
          format: int64
          type: integer
        ineffective:
          description: warnings about settings that have no effect
          items:
            type: string
          type: array
        jobs:
          description: its background jobs
          items:
            $ref: '#/components/schemas/JobStatus'
          type: array
        last_backup:
          allOf:
            - $ref: '#/components/schemas/BackupRun'
          description: the last backup in the log, once the node has read it
        node:
          type: string
        other_writers:
          description: other timelines that write to its destinations
          items:
            $ref: '#/components/schemas/OtherWriter'
          type: array
        public_certificate_not_after:
          description: the same of its certificate for browsers and SIP clients, if it has one
          format: int64
          type: integer
        set_aside:
          description: subdirectories of its data directory with old data
          items:
            type: string
          type: array
        settings:
          additionalProperties:
            type: string
          description: its pool-wide settings, without paths and secrets
          type: object
        spare_voters:
          description: 'how many more voters the pool can lose; less than 0: it has no majority'
          format: int64
          type: integer
        unusual:
          description: settings that are unusual, and what they mean
          items:
            type: string
          type: array
      type: object
    MarkInMatter:
      properties:
        at:
          type: string
        by:
          type: string
        mark:
          description: produce or withhold
          type: string
        message_id:
          description: of one version; the mark applies to all versions
          format: int64
          type: integer
        reason:
          description: empty if there is none, or it was erased
          type: string
        room_id:
          type: string
        room_name:
          description: empty if the room was removed
          type: string
      type: object
    MarksChange:
      properties:
        mark:
          description: 'produce or withhold; empty: unmark'
          type: string
        message_id:
          format: int64
          type: integer
        message_ids:
          description: further messages of the room; at most 1000 in all
          items:
            format: int64
            type: integer
          type: array
        reason:
          description: withhold needs it for the privilege log; at most 1024 bytes
          type: string
        room:
          description: name, address or GUID
          type: string
      type: object
    MarksSet:
      properties:
        hold:
          type: string
        messages:
          description: how many were marked or unmarked
          format: int64
          type: integer
        offset:
          format: int64
          type: integer
      type: object
    Matter:
      properties:
        exports:
          description: newest first
          items:
            $ref: '#/components/schemas/MatterExport'
          type: array
        hold:
          type: string
        marks:
          description: by room and message
          items:
            $ref: '#/components/schemas/MarkInMatter'
          type: array
        terms:
          description: 'they narrow its eDiscovery exports; empty: there are none'
          type: string
        terms_erased:
          description: only a released hold can lose its terms
          type: boolean
      type: object
    MatterExport:
      properties:
        at:
          type: string
        by:
          type: string
        format:
          type: string
        offset:
          description: of the event that records the read
          format: int64
          type: integer
        purpose:
          description: empty if there is none, or it was erased
          type: string
        terms:
          description: that narrowed it; empty if there were none, or they were erased
          type: string
      type: object
    MemberChanged:
      properties:
        action:
          description: add, remove, promote, demote or transfer
          type: string
        addr:
          description: 'after add for a node that was in the pool already: its address'
          type: string
        node:
          type: string
        unchanged:
          description: it already was as the request wants it
          type: boolean
        voters:
          description: 'after remove and demote: how many voters run'
          format: int64
          type: integer
        was:
          description: the address that it had before
          type: string
        what_if:
          description: nothing was changed
          type: boolean
      type: object
    MemberView:
      properties:
        answers:
          description: the member has answered within the last seconds
          type: boolean
        calls:
          description: the member does not answer, but still calls the node
          type: boolean
        certificate:
          description: who refuses whose certificate
          type: string
        diverged:
          description: it has committed other events than the node
          type: boolean
        https:
          allOf:
            - $ref: '#/components/schemas/Link'
          description: its HTTPS port
        node:
          type: string
        peer:
          allOf:
            - $ref: '#/components/schemas/Link'
          description: its port for other nodes
        regains_vote:
          description: it gets its vote back when it has caught up
          type: boolean
        steady:
          description: answers and calls have not changed for some seconds
          type: boolean
        voter:
          type: boolean
        votes:
          description: its vote counts now
          type: boolean
      type: object
    Message:
      properties:
        alert:
          type: boolean
        at:
          type: string
        body:
          type: string
        bot:
          description: it was sent with a token
          type: boolean
        by:
          type: string
        by_admin:
          description: an administrator has put this text in the place of the author's
          type: boolean
        erased:
          type: boolean
        hidden:
          description: an administrator has hidden it from users
          type: boolean
        imported_by:
          description: who imported the message; without it, the author posted it here
          type: string
        links:
          description: its files and other links
          items:
            $ref: '#/components/schemas/MessageLink'
          type: array
        message_id:
          format: int64
          type: integer
        newest:
          description: message_id of the newest version, which users see; without it, it is this one
          format: int64
          type: integer
        offset:
          format: int64
          type: integer
        pinned:
          description: only of a first version
          type: boolean
        reactions:
          description: only of a first version; those that were taken back are in the log
          items:
            $ref: '#/components/schemas/Reaction'
          type: array
        replaces:
          description: message_id of the message that this one corrects, or that its author has withdrawn
          format: int64
          type: integer
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        room:
          type: string
        rtf_words:
          description: what its RTF form says, if that is something else than body
          type: string
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          description: title of a story
          type: string
        unlogged:
          description: 'the history was off: only the log has the message'
          type: boolean
        withdrawn:
          description: the author has withdrawn the message that is named in replaces
          type: boolean
      type: object
    MessageLink:
      properties:
        kind:
          description: file, url or room
          type: string
        name:
          description: as users see it
          type: string
        uri:
          type: string
      type: object
    MessageVersion:
      properties:
        alert:
          type: boolean
        as_read:
          description: text with the names of the mentioned people, if that differs
          type: string
        at:
          type: string
        by_admin:
          description: an administrator has put this text in the place of the author's
          type: boolean
        files:
          items:
            $ref: '#/components/schemas/SharedFile'
          type: array
        hidden:
          description: an administrator has hidden it from users
          type: boolean
        imported:
          description: it was posted in another system
          type: boolean
        message_id:
          format: int64
          type: integer
        more:
          description: 'what else its readers could see: addresses of links and words of the RTF form that text lacks'
          items:
            type: string
          type: array
        offset:
          format: int64
          type: integer
        originals:
          description: the messages that it forwards
          items:
            $ref: '#/components/schemas/Original'
          type: array
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        text:
          description: empty if it was removed
          type: string
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          description: of a story
          type: string
        unlogged:
          description: 'the history was off: only the log has it'
          type: boolean
        withdrawn:
          description: with this version the author has deleted the message
          type: boolean
      type: object
    MessagesRemoved:
      properties:
        deferred:
          description: deletion is paused, so nothing is erased yet
          type: boolean
        messages:
          description: number of messages removed by this request; each version of a message counts
          format: int64
          type: integer
        note:
          description: 'for people: where copies stay'
          type: string
        offset:
          description: 'offset of the last event; 0: there was nothing to remove'
          format: int64
          type: integer
        room:
          type: string
      type: object
    Minute:
      properties:
        at:
          description: its start
          format: date-time
          type: string
        people:
          description: users who were in a room, at the last count
          format: int64
          type: integer
        posts:
          format: int64
          type: integer
        wait_ms:
          description: the longest time from the stamp of a post until the node that answers had applied it
          type: number
      type: object
    MonitoringNotice:
      properties:
        accepted:
          description: who has accepted this version
          items:
            $ref: '#/components/schemas/NoticeAcceptance'
          type: array
        not_accepted:
          description: who has not, such as people who use only SIP devices
          items:
            type: string
          type: array
        set_at:
          format: date-time
          type: string
        set_by:
          type: string
        text:
          description: 'empty: the pool has no notice'
          type: string
        version:
          description: the event in the audit log that has set the text
          format: int64
          type: integer
      type: object
    MonitoringNoticeChange:
      properties:
        encoding:
          description: code page of the file, if it is neither UTF-8 nor UTF-16
          type: string
        file:
          description: 'instead of text: a text file, in base64'
          type: string
        text:
          description: plain text of at most 4,000 characters
          type: string
      type: object
    Name:
      properties:
        id:
          description: as in the request
          type: string
        name:
          description: 'as requests accept it: a name, an address, group:NAME or a distinguished name'
          type: string
      type: object
    NetworkView:
      properties:
        elections:
          description: in the last hour, because a leader fell silent
          format: int64
          type: integer
        leader:
          description: the leader that the node follows
          type: string
        members:
          description: all members, including the node itself
          items:
            $ref: '#/components/schemas/MemberView'
          type: array
        moved:
          description: the node is at another address than the pool knows
          type: boolean
        repeated_elections:
          description: in the last 5 minutes, while the check nodes warns
          format: int64
          type: integer
        returned:
          description: running nodes that a recovery left out, until they rejoin
          items:
            $ref: '#/components/schemas/ReturnedNode'
          type: array
      type: object
    NewBot:
      properties:
        name:
          description: shown beside its messages; the address has hyphens in place of its blanks
          type: string
        room:
          description: it becomes a member, which needs the right to change rooms
          type: string
        webhook:
          description: the token is only for that room, and has an incoming webhook
          type: boolean
      type: object
    NewBotToken:
      properties:
        all_rooms:
          description: the token is for all rooms of the account
          type: boolean
        room:
          description: the token is only for this room, and has an incoming webhook
          type: string
      type: object
    NewCrossing:
      properties:
        reason:
          description: why this person needs the room; required
          type: string
        until:
          description: when it ends, RFC 3339, within 366 days; required
          type: string
        user:
          description: 'who crosses: an address or a display name; required'
          type: string
      type: object
    NewWall:
      properties:
        and:
          description: the other side; required
          type: string
        between:
          description: 'one side: a group, unit, domain or account; required'
          type: string
        exempt:
          description: rooms that both sides may use
          items:
            type: string
          type: array
        name:
          description: unique in the pool; required
          type: string
      type: object
    NodeArchive:
      properties:
        chunk:
          $ref: '#/components/schemas/ArchiveChunk'
        stock:
          $ref: '#/components/schemas/ArchiveStock'
      type: object
    NodeKeys:
      properties:
        keys:
          description: public keys (C2SP note keys), in the order of its file
          items:
            type: string
          type: array
        node:
          type: string
      type: object
    NodeStatus:
      properties:
        api:
          description: HOST:PORT of its admin API; may be missing, as for the node that answers
          type: string
        applied:
          description: event offset up to which the node's room state is
          format: int64
          type: integer
        clients:
          description: SIP clients that are signed in on this node
          format: int64
          type: integer
        committed:
          description: event offset of the node's committed mark
          format: int64
          type: integer
        drained:
          description: it accepts no clients until a restart, or until it is taken back
          type: boolean
        failing:
          description: names of the checks of its /readyz that fail
          items:
            type: string
          type: array
        idle:
          description: it is not among the active servers, so it accepts no new SIP clients
          type: boolean
        incarnation:
          description: counts the starts of the node
          format: int64
          type: integer
        lag:
          description: committed events that it has not applied yet
          format: int64
          type: integer
        network:
          allOf:
            - $ref: '#/components/schemas/NetworkView'
          description: what it knows of the other nodes; missing in its first seconds
        no_sip:
          description: it has neither listen.sip nor listen.sips
          type: boolean
        node:
          type: string
        problems:
          description: checks of its /readyz that fail or warn, with the reason; why it is down
          items:
            type: string
          type: array
        ready:
          description: 'its /readyz passes: it serves clients, and its vote counts'
          type: boolean
        relayed:
          additionalProperties:
            $ref: '#/components/schemas/NetworkView'
          description: views of the nodes beyond its faulty links
          type: object
        sessions:
          description: sessions in rooms on this node
          format: int64
          type: integer
        site:
          description: where it stands
          type: string
        state:
          description: 'leader, voter, standby, down; outside: the asked node does not belong to the pool'
          type: string
        symptoms:
          description: the parts of some problems, with what each is about
          items:
            $ref: '#/components/schemas/Symptom'
          type: array
        timeline:
          description: changes with each restore, recovery and rollback
          format: int64
          type: integer
        trial:
          description: the pool is a copy that writes nothing outside
          type: boolean
        unchecked:
          description: checks of its /readyz that could not look, with the reason
          items:
            type: string
          type: array
        version:
          type: string
        vote:
          description: 'also of a node that is down: yes, no; lent: it gets its vote back when it has caught up; stand-in: it votes until then'
          type: string
      type: object
    Note:
      properties:
        count:
          format: int64
          type: integer
        examples:
          description: ids or names of some
          items:
            type: string
          type: array
        left_out:
          description: 'false: they came in, but not as they were'
          type: boolean
        missing:
          description: the proof has found no reason
          type: boolean
        reason:
          type: string
        room:
          description: 'an id; empty: of no room of the file'
          type: string
        row:
          type: string
        what:
          description: a noun in the singular, such as message, file or role
          type: string
      type: object
    NoticeAcceptance:
      properties:
        at:
          format: date-time
          type: string
        user:
          type: string
      type: object
    OddEntry:
      properties:
        dn:
          type: string
        why:
          type: string
      type: object
    OfFile:
      properties:
        file:
          type: string
        name:
          type: string
        text:
          description: one line of plain text from the contents of the file
          type: string
      type: object
    Opening:
      properties:
        more:
          description: further people who leave a side, or may get rooms
          format: int64
          type: integer
        people:
          description: 'the first 200: those who get rooms, then the others, by address'
          items:
            $ref: '#/components/schemas/Gain'
          type: array
      type: object
    Original:
      properties:
        at:
          type: string
        by:
          type: string
        earlier:
          description: the versions before this one, oldest first
          items:
            $ref: '#/components/schemas/OriginalVersion'
          type: array
        files:
          description: their names
          items:
            type: string
          type: array
        hidden:
          description: an administrator has hidden it from users
          type: boolean
        left_out:
          description: the reviewer may not see the message, so all else is empty
          type: boolean
        message_id:
          format: int64
          type: integer
        more:
          description: addresses of links and words of the RTF form that text lacks
          items:
            type: string
          type: array
        name:
          description: of the author
          type: string
        room_id:
          type: string
        room_name:
          type: string
        text:
          description: with the names of the mentioned people
          type: string
        title:
          description: of a story
          type: string
        withdrawn:
          description: its author has deleted it since
          type: boolean
      type: object
    OriginalVersion:
      properties:
        at:
          type: string
        files:
          description: their names
          items:
            type: string
          type: array
        message_id:
          format: int64
          type: integer
        more:
          description: addresses of links and words of the RTF form that text lacks
          items:
            type: string
          type: array
        text:
          description: with the names of the mentioned people
          type: string
        title:
          description: of a story
          type: string
      type: object
    OtherWriter:
      properties:
        seen:
          description: when the node last noticed a write, in seconds since 1970
          format: int64
          type: integer
        timeline:
          format: int64
          type: integer
        to:
          description: the directory, or s3://BUCKET/DIR
          type: string
      type: object
    OutsideDomain:
      properties:
        domain:
          type: string
        examples:
          description: the names of some of these rooms
          items:
            type: string
          type: array
        guests:
          description: they are guests, who get no directory; only rooms with messages count
          type: boolean
        rooms:
          description: that at least one of them could enter and read
          format: int64
          type: integer
      type: object
    OwnToken:
      properties:
        description:
          type: string
        minutes:
          description: 'how long it is valid, at most 1440; default: 480'
          format: int64
          type: integer
        sha256:
          description: SHA-256 of the token in hex
          type: string
      type: object
    PasswordLink:
      properties:
        expires:
          type: string
        link:
          description: shown only here; the pool keeps a hash
          type: string
        mailed_to:
          description: the mail server has taken the link for this address
          type: string
        user:
          type: string
      type: object
    PendingLeavers:
      properties:
        passed:
          description: the same of other leavers since the question arose
          items:
            format: int64
            type: integer
          type: array
        waiting:
          description: sorted checksums of the addresses in question
          items:
            format: int64
            type: integer
          type: array
      type: object
    PersonEffect:
      properties:
        name:
          type: string
        released:
          description: their messages that leave a legal hold
          format: int64
          type: integer
        user:
          type: string
      type: object
    PersonName:
      properties:
        name:
          description: the display name, or else the address
          type: string
        user:
          type: string
      type: object
    Policy:
      properties:
        description:
          type: string
        enable_persistent_chat:
          type: boolean
        granted:
          description: users to whom it is granted
          format: int64
          type: integer
        granted_groups:
          description: names of the groups to which it is granted
          items:
            type: string
          type: array
        granted_units:
          description: distinguished names of the units to which it is granted
          items:
            type: string
          type: array
        identity:
          type: string
        revision:
          description: '0: not set, the accounts'' own settings apply'
          format: int64
          type: integer
      type: object
    PolicyChange:
      properties:
        description:
          type: string
        enable_persistent_chat:
          type: boolean
        identity:
          description: POST only
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
      type: object
    PoolChange:
      properties:
        site:
          description: name of the site, empty for none; policies and configurations of site:NAME apply to the pool
          type: string
      type: object
    PoolInfo:
      properties:
        domain:
          type: string
        file_bytes:
          description: size of the files of all rooms
          format: int64
          type: integer
        file_quota:
          description: 'maximum total size of all files, from the configuration that applies; empty: no limit'
          type: string
        format:
          description: format of the data that the pool writes, such as 0.8; see /upgrade
          type: string
        formed:
          type: boolean
        leader:
          description: 'empty: none known'
          type: string
        node:
          description: which answers
          type: string
        offset:
          description: offset of the room state in the answer
          format: int64
          type: integer
        pool_uri:
          type: string
        regulated:
          allOf:
            - $ref: '#/components/schemas/Regulated'
          description: only if the pool has a default minimum retention
        site:
          description: 'empty: none'
          type: string
      type: object
    PoolResumed:
      properties:
        clock:
          allOf:
            - $ref: '#/components/schemas/EarlyClock'
          description: only if the pool's clock is before the last event
        due:
          allOf:
            - $ref: '#/components/schemas/DueDeletion'
          description: with what_if, and without keep_paused
        ended:
          items:
            $ref: '#/components/schemas/DeletionPause'
          type: array
        lost:
          allOf:
            - $ref: '#/components/schemas/LostChanges'
          description: 'with what_if after a restore: what this node finds to be lost'
        needs_approval:
          description: with what_if
          type: boolean
        objections:
          description: what still holds deletion back; it ends by itself
          items:
            type: string
          type: array
        offset:
          description: 'of the event; 0: none'
          format: int64
          type: integer
        opened:
          description: the pool was closed
          type: boolean
        still_paused:
          description: with keep_paused
          items:
            $ref: '#/components/schemas/DeletionPause'
          type: array
        what_if:
          description: nothing was changed; the other fields say what would be
          type: boolean
      type: object
    Posted:
      properties:
        author:
          type: string
        message_id:
          description: in the file
          format: int64
          type: integer
        posted_at:
          type: string
      type: object
    Presence:
      properties:
        missing:
          description: for no known reason
          format: int64
          type: integer
        present:
          format: int64
          type: integer
        skipped:
          description: notes give the reasons
          format: int64
          type: integer
        source:
          format: int64
          type: integer
      type: object
    Problem:
      properties:
        cause:
          description: narrows the code, such as unknown_parameter or key_reused
          type: string
        code:
          description: class of the error, such as not_found
          type: string
        detail:
          description: description in one line
          type: string
        effects:
          description: 'with needs_force: what the change would lose'
          items:
            type: string
          type: array
        field:
          description: the wrong parameter or field, in some errors
          type: string
        principal:
          description: the principal that the error is about
          type: string
        retry_after:
          description: nothing was done; repeat the request after so many seconds
          format: int64
          type: integer
        room:
          type: string
        rows:
          description: all bad rows of an import, or the first hundred messages under legal holds
          items:
            $ref: '#/components/schemas/ProblemRow'
          type: array
        rule:
          description: 'the rule that is broken: R1 to R16 for rooms, D1 to D9 for the directory, V1 to V6 for all requests, A1: a role is missing, A2 to A4: approvals, H1: a legal hold'
          type: string
        status:
          format: int64
          type: integer
        subject:
          description: depends on the cause, such as the name of the parameter
          type: string
        title:
          type: string
        type:
          type: string
      type: object
    ProblemRow:
      properties:
        error:
          type: string
        line:
          description: line of the row, from 1
          format: int64
          type: integer
        rule:
          description: the rule that the row breaks
          type: string
      type: object
    ProjectionProgress:
      properties:
        done:
          format: int64
          type: integer
        seconds_left:
          description: 'an estimate; 0: not known'
          format: int64
          type: integer
        step:
          description: catching up, copying, rebuilding, checking the copy
          type: string
        total:
          description: '0: not known'
          format: int64
          type: integer
        unit:
          description: events, KiB
          type: string
      type: object
    ProjectionStatus:
      properties:
        lag:
          format: int64
          type: integer
        last_error:
          type: string
        node:
          type: string
        offset:
          format: int64
          type: integer
        progress:
          allOf:
            - $ref: '#/components/schemas/ProjectionProgress'
          description: only during a long step
        projection:
          type: string
        state:
          description: running, rebuilding, stopped
          type: string
        version:
          format: int64
          type: integer
      type: object
    PurgeCategory:
      properties:
        retention_days:
          description: 'with what_if: days of retention to try'
          format: int64
          type: integer
      type: object
    Purged:
      properties:
        category:
          type: string
        held:
          description: expired messages kept by a legal hold, or by an earlier shortest retention
          format: int64
          type: integer
        messages:
          description: purged messages; those that a review needs go later
          format: int64
          type: integer
        offset:
          description: 'offset of the last event; 0: none'
          format: int64
          type: integer
        retention_days:
          format: int64
          type: integer
        rooms:
          description: rooms with expired messages
          format: int64
          type: integer
        until:
          description: messages up to this time have expired
          type: string
        waiting:
          description: expired messages that wait for a feed
          format: int64
          type: integer
        what_if:
          description: nothing was purged; the other fields say what would be
          type: boolean
      type: object
    PutOut:
      properties:
        name:
          description: the display name, or else the address
          type: string
        room_count:
          format: int64
          type: integer
        rooms:
          description: the first 10 by name
          items:
            $ref: '#/components/schemas/RoomName'
          type: array
        side:
          description: its name
          type: string
        user:
          type: string
      type: object
    Range:
      properties:
        first:
          format: int64
          type: integer
        last:
          format: int64
          type: integer
      type: object
    Reaction:
      properties:
        bots:
          description: those of them who reacted with a token
          items:
            type: string
          type: array
        by:
          description: their addresses at that time
          items:
            type: string
          type: array
        emoji:
          type: string
      type: object
    Reader:
      properties:
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        erased:
          description: a removal has erased the question, and any purpose
          type: boolean
        first:
          description: when; for live, when the message was posted
          type: string
        last:
          type: string
        name:
          description: for people
          type: string
        perhaps:
          description: it may not have arrived, or the log does not show exactly what was read
          type: boolean
        purpose:
          description: that the administrator gave, each of these times
          type: string
        times:
          description: for live, messages; each device counts
          format: int64
          type: integer
        versions:
          description: 'of an edited message: which versions, from 1'
          items:
            format: int64
            type: integer
          type: array
        via:
          description: credential and address; with the way feed or account, what gave access
          type: string
        way:
          description: 'wrote, uploaded; live: was in the room when it was posted; history, search, download; mentions, threads: in these lists of the web client; excerpt: of a file, by a search or a review; administrator: by the admin API or the console'
          type: string
      type: object
    RefusedMessage:
      properties:
        at:
          type: string
        message_id:
          format: int64
          type: integer
        name:
          description: the display name, or else the address
          type: string
        room_id:
          type: string
        room_name:
          type: string
        user:
          type: string
      type: object
    Regulated:
      properties:
        approvals_on:
          description: four-eyes approval is on
          type: boolean
        archives:
          description: one entry for all categories that have the same archive feeds
          items:
            $ref: '#/components/schemas/CategoryArchives'
          type: array
        factor_required:
          description: roles need a second factor
          type: boolean
        keep_at_least_days:
          description: the default minimum retention
          format: int64
          type: integer
        shorter_categories:
          description: how many categories have a lower minimum, or none
          format: int64
          type: integer
      type: object
    Removal:
      properties:
        at:
          type: string
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        days:
          description: of that retention
          format: int64
          type: integer
        how:
          description: 'removed; replaced: by the text that it has now; expired: by the retention of its category; hidden: from users only'
          type: string
        name:
          description: for people
          type: string
        reason:
          type: string
      type: object
    RemoveMessages:
      properties:
        all:
          description: all messages of the room; needed if no other field selects any
          type: boolean
        case_sensitive:
          type: boolean
        end_date:
          description: posted at or before, RFC 3339
          type: string
        filter:
          description: words separated by blanks
          type: string
        hide:
          description: 'only hide the messages and their files from users: nothing is erased, so neither a legal hold nor a shortest retention refuses it'
          type: boolean
        id:
          description: only the message with this message_id
          format: int64
          type: integer
        ids:
          description: only the messages with these message_ids, and that of id
          items:
            format: int64
            type: integer
          type: array
        match_clause:
          description: 'all (default): every word; or: any word; exact: the words as one phrase'
          type: string
        remove:
          description: remove the messages instead of replacing them
          type: boolean
        replace_message:
          description: 'replacement text; default: This message was replaced by the Persistent Chat administrator.'
          type: string
        start_date:
          description: posted at or after, RFC 3339
          type: string
        user_uri:
          description: posted by one of these
          items:
            type: string
          type: array
      type: object
    Removed:
      properties:
        deferred:
          description: deletion is paused, so nothing is erased yet
          type: boolean
        note:
          description: 'of a room, for people: where copies of its texts stay'
          type: string
        offset:
          format: int64
          type: integer
        removed:
          description: name of the removed object
          type: string
      type: object
    Replayed:
      properties:
        events:
          description: of the log since then
          format: int64
          type: integer
        messages:
          description: posted since then
          format: int64
          type: integer
        put_out:
          description: people who entered or read a room, and could not have, by name
          items:
            $ref: '#/components/schemas/PutOut'
          type: array
        put_out_count:
          format: int64
          type: integer
        refused:
          description: messages that would have been refused, in the order of the log
          items:
            $ref: '#/components/schemas/RefusedMessage'
          type: array
        refused_count:
          format: int64
          type: integer
        room_count:
          format: int64
          type: integer
        rooms:
          description: that have had both sides, in the order in which they came to
          items:
            $ref: '#/components/schemas/SharedRoom'
          type: array
        since:
          type: string
      type: object
    Restriction:
      properties:
        name:
          type: string
        right:
          description: post or manage
          type: string
        room_count:
          description: the number of all these rooms
          format: int64
          type: integer
        rooms:
          description: the first 5
          items:
            type: string
          type: array
        user:
          type: string
      type: object
    Result:
      properties:
        added:
          description: messages that were added, or would be with what_if
          format: int64
          type: integer
        as_of:
          description: offset of its log at the export
          format: int64
          type: integer
        contents:
          allOf:
            - $ref: '#/components/schemas/Contents'
          description: 'of all rooms; absent: they were not compared'
        converted_from:
          description: the other product; absent for an export
          type: string
        counts:
          additionalProperties:
            format: int64
            type: integer
          description: number of rows of each kind
          type: object
        coverage:
          description: 'for people: whose messages are less protected afterwards'
          items:
            type: string
          type: array
        dry_run:
          type: boolean
        duplicates:
          description: 'for people: who may have a second account afterwards'
          items:
            type: string
          type: array
        events:
          description: 'events that were written, or would be with what_if; 0: everything exists already'
          format: int64
          type: integer
        files_refused:
          description: shared files that this pool does not accept, and why; their messages were imported
          items:
            type: string
          type: array
        notes:
          description: what the converter or the import has left out or changed, and why
          items:
            $ref: '#/components/schemas/Note'
          type: array
        offset:
          description: 'offset of the last event; 0: none'
          format: int64
          type: integer
        present:
          description: of the skipped ones, those that the pool has with the same text; notes count the others
          format: int64
          type: integer
        rooms:
          description: the last 1,000; the others, and all before a problem, come first, each as room in a line of progress
          items:
            $ref: '#/components/schemas/Comparison'
          type: array
        rows:
          format: int64
          type: integer
        skipped:
          description: messages that exist already or were removed
          format: int64
          type: integer
        source:
          description: domain of the pool that was exported
          type: string
        tokens:
          description: 'for people: the tokens that outlast the access of their issuers'
          items:
            type: string
          type: array
        totals:
          description: 'of a converted file: what its source has of each kind'
          items:
            $ref: '#/components/schemas/Total'
          type: array
        unconfirmed:
          description: nodes that have not applied it yet, and why
          type: string
        warnings:
          description: 'for people: repeats the trailers Parley-Warning'
          items:
            type: string
          type: array
      type: object
    ResumePool:
      properties:
        confirm_clock:
          description: new events get the time of a clock that went back
          type: boolean
        keep_paused:
          description: only open a closed pool
          type: boolean
        seen:
          description: offset of the last pause in a preview; a later one is refused
          format: int64
          type: integer
      type: object
    ReturnedNode:
      properties:
        history:
          description: agrees or differs; empty while that is not known
          type: string
        messages:
          description: that it holds and the pool lacks; absent if not known
          format: int64
          type: integer
        node:
          type: string
      type: object
    Review:
      properties:
        admin_act_count:
          format: int64
          type: integer
        admin_acts:
          description: reads and writes; first those of people on a side
          items:
            $ref: '#/components/schemas/AdminAct'
          type: array
        bridge_count:
          format: int64
          type: integer
        bridges:
          description: who is on neither side, and in rooms of both
          items:
            $ref: '#/components/schemas/Bridge'
          type: array
        indirect_access:
          description: first what is to review
          items:
            $ref: '#/components/schemas/IndirectAccess'
          type: array
        indirect_access_count:
          format: int64
          type: integer
        leaver_count:
          format: int64
          type: integer
        leavers:
          description: who has left a side; first those who then used rooms of the other
          items:
            $ref: '#/components/schemas/Leaver'
          type: array
        refused_attempt_count:
          format: int64
          type: integer
        refused_attempts:
          description: of users, newest first
          items:
            $ref: '#/components/schemas/WallsAttempt'
          type: array
        unavailable:
          description: why the node could not make the lists
          type: string
      type: object
    ReviewAction:
      properties:
        action:
          description: hidden, held, already held, released, removed, replaced or expired
          type: string
        at:
          type: string
        by:
          type: string
        hold:
          description: the legal hold that was set or released
          type: string
        name:
          type: string
      type: object
    ReviewFile:
      properties:
        id:
          type: string
        name:
          description: its id and extension, if no message has it
          type: string
        size:
          format: int64
          type: integer
      type: object
    ReviewItem:
      properties:
        action_summary:
          description: the kinds of these actions, for people
          type: string
        actions:
          description: what was done with the text, here or elsewhere; oldest first
          items:
            $ref: '#/components/schemas/ReviewAction'
          type: array
        at:
          description: when the text was written
          type: string
        author:
          type: string
        author_name:
          type: string
        bulk_allowed:
          description: it can be closed together with other items
          type: boolean
        due:
          type: string
        item:
          description: its id, such as 1-4711
          type: string
        kept:
          description: a violation keeps what is left of the text until its release
          type: boolean
        message_id:
          description: the version under review, if the text was posted
          format: int64
          type: integer
        note:
          description: of the last verdict, for people
          type: string
        overdue:
          type: boolean
        policies:
          description: content policies that match; erased with the text
          items:
            type: string
          type: array
        room:
          description: name; empty if the text is of no room
          type: string
        room_id:
          type: string
        sources:
          description: sample, file, flagged, overridden, blocked, reported or repeated
          items:
            type: string
          type: array
        status:
          description: open, escalated or closed
          type: string
        supervision:
          description: 'name; empty: the queue of the compliance officers'
          type: string
        verdict:
          description: the latest one
          type: string
        verdicts:
          description: oldest first; the last one counts
          items:
            $ref: '#/components/schemas/ReviewVerdict'
          type: array
      type: object
    ReviewMatch:
      properties:
        policy:
          type: string
        term:
          description: 'empty: the policy objects to an unreadable file'
          type: string
      type: object
    ReviewQueue:
      properties:
        id:
          description: '0: the queue of the compliance officers'
          format: int64
          type: integer
        open:
          description: including escalated and overdue items
          format: int64
          type: integer
        overdue:
          format: int64
          type: integer
        reports:
          description: the reported messages that wait for the caller
          format: int64
          type: integer
        supervision:
          description: name; empty for the queue of the compliance officers
          type: string
      type: object
    ReviewReport:
      properties:
        at:
          type: string
        note:
          type: string
        note_erased:
          description: there was a note
          type: boolean
        reason:
          description: misconduct, confidential, harassment or other
          type: string
        repeats:
          description: this person's previous report of the same message
          type: string
        reporter:
          type: string
        reporter_name:
          type: string
      type: object
    ReviewText:
      properties:
        field:
          description: text, title, file or more, as in a message; or passage, from a file
          type: string
        parts:
          description: together they are the text
          items:
            $ref: '#/components/schemas/TextPart'
          type: array
      type: object
    ReviewVerdict:
      properties:
        at:
          type: string
        bulk:
          type: boolean
        by:
          type: string
        name:
          type: string
        note:
          type: string
        note_erased:
          description: there was a note
          type: boolean
        verdict:
          description: no-issue, false-positive, violation or escalated
          type: string
      type: object
    Room:
      properties:
        add_in:
          type: string
        category:
          description: name
          type: string
        category_id:
          type: string
        created_at:
          type: string
        created_by:
          type: string
        description:
          type: string
        direct:
          description: it is a direct conversation of its members
          type: boolean
        disabled:
          type: boolean
        file_bytes:
          description: size of its files
          format: int64
          type: integer
        file_quota:
          description: 'maximum total size of its files; empty: no limit'
          type: string
        for_guests:
          description: it is in a guest category
          type: boolean
        frozen:
          description: 'it has had both sides of a barrier: closed to both, and read-only'
          type: boolean
        group_mentions:
          description: '@here and the names of groups mention the people of the room'
          type: boolean
        id:
          type: string
        invitations:
          description: inherit or false
          type: string
        last_message_id:
          format: int64
          type: integer
        managed:
          description: some user can manage it
          type: boolean
        managers:
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        members:
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        message_count:
          description: posted or imported so far, removed ones too
          format: int64
          type: integer
        name:
          type: string
        participants:
          description: number of users in it now
          format: int64
          type: integer
        presenters:
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        privacy:
          description: open, closed or secret
          type: string
        read_only:
          description: 'it is archived: nobody writes in it, and it can still be read'
          type: boolean
        revision:
          format: int64
          type: integer
        room:
          description: ma-chan URI
          type: string
        sip:
          description: SIP address for ordinary SIP clients
          type: string
        topic:
          type: string
        type:
          description: normal or auditorium
          type: string
        updated_at:
          type: string
        updated_by:
          type: string
        walls:
          description: 'for people: the side of each barrier that it belongs to'
          type: string
      type: object
    RoomChange:
      properties:
        add_in:
          description: 'name of a registered add-in; empty: none'
          type: string
        category:
          description: name or GUID; required in a new room
          type: string
        description:
          description: what the room is for, at most 256 characters
          type: string
        disabled:
          type: boolean
        file_quota:
          description: 'maximum total size of its files, such as 500 MB or 10GB; 0: no limit'
          type: string
        group_mentions:
          description: '@here and the names of groups mention the people of the room; default: true'
          type: boolean
        invitations:
          description: inherit (default) or false
          type: string
        managers:
          $ref: '#/components/schemas/ListChange'
        members:
          $ref: '#/components/schemas/ListChange'
        name:
          description: unique in the pool, at most 256 characters; required in a new room
          type: string
        presenters:
          $ref: '#/components/schemas/ListChange'
        privacy:
          description: open, closed (default) or secret
          type: string
        read_only:
          description: 'archive the room: nobody writes in it, and it can still be read'
          type: boolean
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        topic:
          description: 'current topic, at most 250 characters; empty: none'
          type: string
        type:
          description: normal (default) or auditorium
          type: string
      type: object
    RoomEffect:
      properties:
        erased:
          format: int64
          type: integer
        released:
          format: int64
          type: integer
        room:
          type: string
        room_id:
          type: string
      type: object
    RoomMoment:
      properties:
        category:
          description: its name then
          type: string
        chat_history:
          type: boolean
        description:
          type: string
        disabled:
          type: boolean
        existed:
          description: 'false: this pool did not have the room then, and the other fields are empty'
          type: boolean
        lists:
          description: 'its members, managers and presenters, as they were named: groups are not resolved'
          items:
            $ref: '#/components/schemas/Listed'
          type: array
        name:
          type: string
        present:
          description: who was in the room
          items:
            $ref: '#/components/schemas/Actor'
          type: array
        privacy:
          type: string
        retention_days:
          description: '0: for ever'
          format: int64
          type: integer
        topic:
          type: string
        type:
          type: string
      type: object
    RoomName:
      properties:
        id:
          type: string
        name:
          type: string
      type: object
    RoomText:
      properties:
        field:
          description: name, topic or description
          type: string
        text:
          description: 'empty: it was cleared'
          type: string
      type: object
    RoomUse:
      properties:
        first:
          type: string
        id:
          type: string
        last:
          type: string
        name:
          type: string
        wrote:
          type: boolean
      type: object
    RotateKey:
      properties:
        force:
          description: rotate even if a node does not answer or does not have the key; it cannot sign until it has
          type: boolean
        key:
          description: the new public key, or the hash in it (8 hexadecimal digits)
          type: string
        reason:
          type: string
        revoke:
          description: 'the old key is compromised: its checkpoints from revoked_from on are not valid'
          type: boolean
        revoked_from:
          description: 'size of the first checkpoint that is not valid; default: the present size of the log'
          format: int64
          type: integer
      type: object
    SIPTraceNodeRequest:
      properties:
        address:
          description: IP address of the client, instead of user
          type: string
        key:
          contentEncoding: base64
          description: random key of the pseudonyms
          type: string
        seconds:
          description: 'duration, at most 3600; default: 600'
          format: int64
          type: integer
        user:
          description: address of the user, who needs no account
          type: string
      type: object
    SIPTraceRecord:
      properties:
        anonymous:
          description: the connection named no user, so it may be anybody's
          type: boolean
        at:
          description: by the node's clock
          type: string
        count:
          description: number of dropped records
          format: int64
          type: integer
        ignored:
          description: the parts of a received message that parley does not read
          items:
            type: string
          type: array
        kind:
          description: 'such as received, sent, refused or closed; alive: nothing happened'
          type: string
        node:
          type: string
        peer:
          description: pseudonym of the peer's IP address, and its port
          type: string
        text:
          description: the redacted message, or a cause
          type: string
        transport:
          description: TCP, TLS or UDP
          type: string
      type: object
    SIPTraceRequest:
      properties:
        address:
          description: IP address of the client, instead of user
          type: string
        seconds:
          description: 'duration, at most 3600; default: 600'
          format: int64
          type: integer
        user:
          description: address of the user, who needs no account
          type: string
      type: object
    Said:
      properties:
        alert:
          type: boolean
        as_read:
          description: text with the names of the mentioned people, if that differs
          type: string
        at:
          type: string
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        by_admin:
          description: an administrator has put this text in the place of the author's
          type: boolean
        changed:
          description: of a room_change; text has the same for people
          items:
            $ref: '#/components/schemas/RoomText'
          type: array
        earlier:
          description: the versions before this one, oldest first
          items:
            $ref: '#/components/schemas/MessageVersion'
          type: array
        files:
          items:
            $ref: '#/components/schemas/SharedFile'
          type: array
        hidden:
          description: an administrator has hidden it from users
          type: boolean
        imported:
          description: it was posted in another system
          type: boolean
        kind:
          description: 'if it is no message: room_change, upload, blocked or text'
          type: string
        message_id:
          format: int64
          type: integer
        more:
          description: 'what else its readers could see: addresses of links and words of the RTF form that text lacks'
          items:
            type: string
          type: array
        name:
          description: for people
          type: string
        offset:
          format: int64
          type: integer
        originals:
          description: the messages that it forwards
          items:
            $ref: '#/components/schemas/Original'
          type: array
        pinned:
          description: now; not told for a moment of the past
          type: boolean
        reactions:
          description: the same
          items:
            $ref: '#/components/schemas/Reaction'
          type: array
        removal:
          $ref: '#/components/schemas/Removal'
        replies:
          description: 'of the first message: the replies that users see now'
          format: int64
          type: integer
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        text:
          description: empty if it was removed
          type: string
        thread:
          description: id of the first message of its thread, which may be itself
          format: int64
          type: integer
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          description: of a story
          type: string
        unlogged:
          description: 'the history was off: only the log has it'
          type: boolean
        withdrawn:
          description: with this version the author has deleted the message
          type: boolean
      type: object
    ScheduledBackup:
      properties:
        checked:
          description: when the files were last found there, in seconds since 1970
          format: int64
          type: integer
        every_seconds:
          description: the time between two backups
          format: int64
          type: integer
        failing:
          description: the last attempt has failed; the health check backup says why
          type: boolean
        last:
          description: 'up to when the backup has the log, in seconds since 1970; 0: there is none'
          format: int64
          type: integer
        later_timeline:
          description: the newest other one, if it began after the pool's
          format: int64
          type: integer
        on_data_disk:
          description: the backup is on the file system of the node's data
          type: boolean
        other_timelines:
          description: how many other timelines have backups there
          format: int64
          type: integer
        to:
          description: the directory, or s3://BUCKET/DIR
          type: string
      type: object
    SearchHit:
      properties:
        alert:
          type: boolean
        as_read:
          description: text with the names of the mentioned people, if that differs
          type: string
        at:
          type: string
        by:
          description: the address that means this person now, admin:NAME or node:NAME
          type: string
        by_admin:
          description: an administrator has put this text in the place of the author's
          type: boolean
        changed:
          description: of a room_change; text has the same for people
          items:
            $ref: '#/components/schemas/RoomText'
          type: array
        earlier_version:
          description: its author has edited or deleted it since
          type: boolean
        excerpts:
          description: 'with file_contents: of its files that have the words'
          items:
            $ref: '#/components/schemas/OfFile'
          type: array
        files:
          items:
            $ref: '#/components/schemas/SharedFile'
          type: array
        first_version:
          description: 'of an edit: the message_id of the first version'
          format: int64
          type: integer
        hidden:
          description: an administrator has hidden it from users
          type: boolean
        imported:
          description: it was posted in another system
          type: boolean
        kind:
          description: 'if it is no message: room_change, upload, blocked or text'
          type: string
        message_id:
          format: int64
          type: integer
        more:
          description: 'what else its readers could see: addresses of links and words of the RTF form that text lacks'
          items:
            type: string
          type: array
        name:
          description: for people
          type: string
        offset:
          format: int64
          type: integer
        originals:
          description: the messages that it forwards
          items:
            $ref: '#/components/schemas/Original'
          type: array
        replaces:
          description: it is an edit of the version with this message_id
          format: int64
          type: integer
        replies:
          description: 'of the first message: the replies that users see now'
          format: int64
          type: integer
        reply_to:
          description: id of the message that this one answers
          format: int64
          type: integer
        room_id:
          type: string
        room_name:
          type: string
        room_removed:
          description: only of an entry that is no message
          type: boolean
        text:
          description: empty if it was removed
          type: string
        thread:
          description: id of the first message of its thread, which may be itself
          format: int64
          type: integer
        thread_only:
          description: the reply is shown only in its thread
          type: boolean
        title:
          description: of a story
          type: string
        unlogged:
          description: 'the history was off: only the log has it'
          type: boolean
        withdrawn:
          description: with this version the author has deleted the message
          type: boolean
      type: object
    SearchesErased:
      properties:
        deferred:
          description: deletion is paused, so nothing is erased yet
          type: boolean
        note:
          description: 'for people: when a deferred erasure follows'
          type: string
        offset:
          description: offset of the event that records the erasure
          format: int64
          type: integer
        searches:
          description: number of searches that lose their words
          format: int64
          type: integer
      type: object
    Self:
      properties:
        admin:
          type: string
        format:
          description: format of the data that the pool writes, such as 0.8
          type: string
        may:
          description: actions that these roles allow
          items:
            type: string
          type: array
        roles:
          items:
            type: string
          type: array
      type: object
    SharedFile:
      properties:
        id:
          description: 'empty: it is not in this pool'
          type: string
        name:
          type: string
        size:
          format: int64
          type: integer
      type: object
    SharedRoom:
      properties:
        first:
          description: 'name of the side that it would have belonged to when the other came; empty: they came at once, and it would have been frozen'
          type: string
        id:
          type: string
        name:
          type: string
        refused:
          description: messages in it
          format: int64
          type: integer
        removed:
          description: it no longer exists
          type: boolean
        since:
          description: when it came to have both
          type: string
      type: object
    Shed:
      properties:
        clients:
          description: how many clients it sends away
          format: int64
          type: integer
      type: object
    SideChoice:
      properties:
        all:
          description: all rooms that the barrier has frozen, instead of rooms
          type: boolean
        rooms:
          description: frozen rooms
          items:
            type: string
          type: array
        side:
          description: one of the two principals of the barrier; required
          type: string
      type: object
    SignIn:
      properties:
        address:
          description: of the client when it signed in; empty if the pool did not record it
          type: string
        client:
          description: the user agent; of a token for this API the description, if the caller may read administrators
          type: string
        door:
          description: page, provider, bot, sip, admin, link or device (password)
          type: string
        endpoint:
          description: that its joins, posts and reads have in the log
          type: string
        expires:
          description: 'empty: never'
          type: string
        id:
          type: string
        node:
          description: at which it signed in
          type: string
        room:
          description: name of the room of a bot's token; its GUID if the room was removed
          type: string
        scheme:
          description: 'of SIP: digest, ntlm, kerberos or none, and the transport, such as digest/tcp. At other doors bind if a directory has checked the password, or kerberos'
          type: string
        since:
          type: string
      type: object
    SignedOut:
      properties:
        ended:
          description: what has ended, in words
          type: string
        offset:
          format: int64
          type: integer
        user:
          type: string
      type: object
    SignedOutAll:
      properties:
        offset:
          format: int64
          type: integer
        users:
          description: how many accounts were signed out
          format: int64
          type: integer
      type: object
    SingleSignOn:
      properties:
        accounts:
          description: that are bound to a user of an OpenID Connect provider
          format: int64
          type: integer
        doubles:
          description: accounts that releases before 0.5 have bound to the same user
          items:
            items:
              type: string
            type: array
          type: array
        locked_out:
          description: bound to a provider that the pool does not use
          items:
            type: string
          type: array
        on_no_side:
          description: bound accounts on neither side of a mapped barrier
          items:
            type: string
          type: array
        only:
          allOf:
            - $ref: '#/components/schemas/SingleSignOnOnly'
          description: whom oidc.only concerns, even while it is off
        sign_ins:
          description: all sign-ins through a provider
          format: int64
          type: integer
        unmatched_values:
          description: of groups claims; the most frequent first
          items:
            $ref: '#/components/schemas/UnmatchedValue'
          type: array
        unrenewed:
          description: sign-ins for which the pool has no refresh token
          format: int64
          type: integer
      type: object
    SingleSignOnOnly:
      properties:
        no_account:
          description: administrators who have a token, but no account
          items:
            type: string
          type: array
        "on":
          description: a running node has the key
          type: boolean
        over_sip:
          description: people with a SIP client that has no device password
          items:
            type: string
          type: array
        suspended:
          description: people with a token or device password, but no single sign-on
          items:
            type: string
          type: array
        unbound:
          description: enabled people who have never used single sign-on
          items:
            type: string
          type: array
      type: object
    SkipReason:
      properties:
        count:
          format: int64
          type: integer
        example:
          type: string
        reason:
          type: string
      type: object
    Supervision:
      properties:
        at_least:
          description: messages of each author in the sample of a period
          format: int64
          type: integer
        due:
          description: time in the queue after which an item is overdue
          type: string
        every:
          description: length of a period
          type: string
        files:
          description: every message with a file enters the queue
          type: boolean
        id:
          description: the ids of its items begin with this number
          format: int64
          type: integer
        name:
          type: string
        notes:
          description: 'for people: problems, and changes that wait'
          items:
            type: string
          type: array
        open:
          description: items that are not closed
          format: int64
          type: integer
        overdue:
          format: int64
          type: integer
        period:
          description: number of the latest period
          format: int64
          type: integer
        period_ends:
          description: 'empty: no period is open'
          type: string
        removed:
          description: no further period follows
          type: boolean
        reviewers:
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        revision:
          format: int64
          type: integer
        sample:
          description: share of the messages that is drawn, such as 2%
          type: string
        users:
          description: who is supervised
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
      type: object
    SupervisionChange:
      properties:
        at_least:
          description: messages of each author in a sample; default 1
          format: int64
          type: integer
        create:
          description: fail if the supervision exists
          type: boolean
        due:
          description: time to review an item; default 7d
          type: string
        every:
          description: length of a period; default 1d
          type: string
        files:
          description: also queue every message with a file; default false
          type: boolean
        reviewers:
          allOf:
            - $ref: '#/components/schemas/ListChange'
          description: addresses, or admin:NAME
        revision:
          description: fail if the supervision has changed since this revision
          format: int64
          type: integer
        sample:
          description: 0% to 100%; default 2%
          type: string
        user:
          description: 'all who are supervised: addresses, groups, units, domains'
          items:
            type: string
          type: array
      type: object
    Symptom:
      properties:
        check:
          type: string
        destination:
          description: the directory or bucket that it is about
          type: string
        feed:
          description: the archive feed that it is about
          type: string
        follows:
          description: a check whose problem, if it has one, is the cause
          type: string
        kind:
          description: such as destination, delivery, paused, waiting or no-pool
          type: string
        storage:
          description: the share, bucket or server that has failed as a whole
          type: string
        text:
          type: string
      type: object
    SyncDirectory:
      properties:
        confirm:
          description: 'the code of a run that stopped: go on if the questions are still the same'
          type: string
        force:
          description: go on whatever the questions are
          type: boolean
      type: object
    Tally:
      properties:
        first:
          allOf:
            - $ref: '#/components/schemas/Posted'
          description: by the time of posting
        last:
          $ref: '#/components/schemas/Posted'
        messages:
          format: int64
          type: integer
        sha256:
          description: see /help/spec/export-format
          type: string
      type: object
    TermExample:
      properties:
        after:
          type: string
        at:
          type: string
        author:
          type: string
        before:
          type: string
        match:
          type: string
        message_id:
          format: int64
          type: integer
        room:
          type: string
        room_id:
          type: string
      type: object
    TermHits:
      properties:
        examples:
          description: up to three, for the first hundred terms
          items:
            $ref: '#/components/schemas/TermExample'
          type: array
        excepted:
          description: further messages, in which an exception cancels it
          format: int64
          type: integer
        files:
          description: files that match it
          format: int64
          type: integer
        hits:
          description: messages that match it
          format: int64
          type: integer
        term:
          type: string
      type: object
    TermsChange:
      properties:
        terms:
          description: 'as in the compliance search; a list has one on each line. Empty: none'
          type: string
      type: object
    TermsSet:
      properties:
        hold:
          type: string
        offset:
          format: int64
          type: integer
        terms:
          type: string
      type: object
    TextPart:
      properties:
        match:
          description: a term of a content policy matches it
          type: boolean
        text:
          type: string
      type: object
    Token:
      properties:
        admin:
          type: string
        description:
          type: string
        expired:
          type: boolean
        expires:
          description: 'empty: never'
          type: string
        issued_at:
          type: string
        issued_by:
          type: string
        parent:
          description: the token that it was issued with, and ends with
          type: string
        revision:
          format: int64
          type: integer
        roles:
          description: of the administrator
          items:
            type: string
          type: array
        token:
          description: GUID of the token
          type: string
      type: object
    TokenChange:
      properties:
        admin:
          description: NAME or admin:NAME, or the address of an account; required
          type: string
        description:
          type: string
        expires:
          description: 'RFC 3339; absent: never'
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        roles:
          description: roles to add to those of the administrator
          items:
            type: string
          type: array
        sha256:
          description: SHA-256 of the token in hex; required
          type: string
      type: object
    Total:
      properties:
        imported:
          format: int64
          type: integer
        skipped:
          description: notes give the reasons
          format: int64
          type: integer
        source:
          description: counted where the source is read
          format: int64
          type: integer
        what:
          description: as in notes
          type: string
      type: object
    Transfer:
      properties:
        to:
          description: 'node that gets the leadership; empty: the most current one'
          type: string
      type: object
    Tree:
      properties:
        root:
          description: 'hash of the Merkle tree over them, in base64; missing: the log has fewer events'
          type: string
        size:
          description: number of events
          format: int64
          type: integer
      type: object
    Trial:
      properties:
        and:
          $ref: '#/components/schemas/WallSide'
        between:
          $ref: '#/components/schemas/WallSide'
        events:
          description: the first events that would be written
          items:
            type: object
          type: array
        frozen:
          description: rooms that it would freeze now, by name
          items:
            $ref: '#/components/schemas/FrozenRoom'
          type: array
        frozen_count:
          format: int64
          type: integer
        lowers_coverage:
          description: 'where approvals are off: what messages would lose'
          items:
            type: string
          type: array
        needs_approval:
          description: what in it needs four-eyes approval, in words
          items:
            type: string
          type: array
        past:
          allOf:
            - $ref: '#/components/schemas/Replayed'
          description: only with since
        put_out:
          description: people who could no longer enter those rooms, by name
          items:
            $ref: '#/components/schemas/PutOut'
          type: array
        put_out_count:
          format: int64
          type: integer
        readers:
          description: as for an existing barrier
          items:
            $ref: '#/components/schemas/WallReader'
          type: array
        what_if:
          type: boolean
      type: object
    TrialOnFiles:
      properties:
        checked:
          format: int64
          type: integer
        matched:
          description: of these, those that contain a term
          format: int64
          type: integer
        objected:
          description: of the unreadable files, those that the policy would flag or block
          format: int64
          type: integer
        unreadable:
          description: of the checked files, those that were not read completely
          format: int64
          type: integer
      type: object
    Unbound:
      properties:
        offset:
          format: int64
          type: integer
        user:
          type: string
      type: object
    Unit:
      properties:
        description:
          type: string
        distinguished_name:
          type: string
        id:
          type: string
        name:
          type: string
        parent:
          description: 'distinguished name of the parent; empty: the top'
          type: string
        policy:
          description: chat policy that is granted to the unit
          type: string
        revision:
          format: int64
          type: integer
        unit:
          description: 'principal of the unit: ou:GUID'
          type: string
        users:
          description: number of users in it and in the units below
          format: int64
          type: integer
        walls:
          description: 'for people: the sides of information barriers that it is, or is part of'
          type: string
      type: object
    UnitChange:
      properties:
        description:
          description: what the unit is for
          type: string
        name:
          description: unique in its parent, or a distinguished name, which also names the parent; required in a new unit
          type: string
        parent:
          description: 'parent unit; empty: the top. A change moves the unit with everything in it'
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
      type: object
    UnmatchedValue:
      properties:
        accounts:
          description: for which the pool has noted it
          format: int64
          type: integer
        example:
          description: one of these accounts
          type: string
        value:
          type: string
      type: object
    UnsafeSecrets:
      properties:
        count:
          description: of the accounts or directories that have such a secret
          format: int64
          type: integer
        key:
          description: revoked, or missing on the node that answers
          type: string
        kind:
          description: such as passwords, second factors or refresh tokens
          type: string
        owners:
          description: their names, if the caller may read accounts
          items:
            type: string
          type: array
        remedy:
          type: string
      type: object
    UnsearchedFile:
      properties:
        at:
          type: string
        by:
          type: string
        file:
          description: its id; also empty if it is not in this pool
          type: string
        message_id:
          description: 'of the first message with the file; 0: it was never posted'
          format: int64
          type: integer
        name:
          description: empty if an export withholds its message
          type: string
        reason:
          description: 'for people, such as: picture or scan'
          type: string
        room_id:
          type: string
        room_name:
          type: string
        size:
          format: int64
          type: integer
      type: object
    Upgrade:
      properties:
        finished:
          description: the pool writes the newest format
          type: boolean
        format:
          description: format of the data that the pool writes, such as 0.8
          type: string
        holds_to_widen:
          description: legal holds that finishing widens; needs the right hold.read
          items:
            type: string
          type: array
        lost_ways_in:
          description: what finishing closes; needs the right user.read
          items:
            $ref: '#/components/schemas/LostWayIn'
          type: array
        newest_format:
          description: format that the version of the answering node can write
          type: string
        obstacles:
          description: the nodes that prevent finishing the upgrade, each with the reason
          items:
            type: string
          type: array
        oldest_release:
          description: oldest release that a node can still be started with
          type: string
        widened:
          description: these accounts; empty without the right admin.read
          items:
            $ref: '#/components/schemas/Account'
          type: array
        widened_count:
          description: number of accounts whose access the upgrade has widened
          format: int64
          type: integer
      type: object
    Upkeep:
      properties:
        backup_at:
          description: 'when an administrator last began a backup; empty: none did. Scheduled ones are in /machines'
          type: string
        backup_by:
          type: string
        drill_at:
          description: 'when drills last began on this pool; empty: none did. Those on a copy leave no trace here'
          type: string
        drill_by:
          type: string
      type: object
    User:
      properties:
        bot:
          description: it is a bot account, or a program has a token for all its rooms
          type: boolean
        bot_account:
          description: an administrator has made or declared it for a program
          type: boolean
        company:
          type: string
        directory:
          description: LDAP directory that keeps the account up to date
          type: string
        disabled_in_directory:
          description: it is disabled there, or gone
          type: boolean
        display_name:
          type: string
        distinguished_name:
          type: string
        earlier_owners:
          description: other people who have had this address
          items:
            type: string
          type: array
        effective_policy:
          description: 'chat policy that applies to the user; empty: none'
          type: string
        effective_policy_reason:
          description: 'for people: why that policy applies'
          type: string
        email:
          type: string
        enable_persistent_chat:
          description: setting of the account; a policy may still forbid persistent chat
          type: boolean
        former_addresses:
          description: of this person, the earliest first
          items:
            type: string
          type: array
        given_name:
          type: string
        groups_waiting:
          description: to be accepted
          type: boolean
        guest_until:
          description: it is a guest's account, whose access ends at this time
          type: string
        id:
          description: stays when the address changes; that of the directory, if the account is from one
          type: string
        invitation_queued:
          description: an invitation waits for the mail server
          type: boolean
        mail_refused:
          description: why the mail server has refused the last mail for good
          type: string
        may_chat:
          description: may use persistent chat, according to the account and the policy that applies
          type: boolean
        member_of:
          description: groups, directly
          items:
            oneOf:
              - type: string
              - $ref: '#/components/schemas/WhoObject'
          type: array
        name:
          description: relative name in the unit
          type: string
        oidc_issuer:
          description: OpenID Connect service to whose user the account is bound
          type: string
        oidc_subject:
          description: that user
          type: string
        password_refused:
          description: single sign-on or a directory replaces the password
          type: boolean
        password_set:
          type: boolean
        policy:
          description: 'policy that is granted to the user; empty: none'
          type: string
        privileged:
          description: has a role, so only an administrator may change the account
          type: boolean
        revision:
          format: int64
          type: integer
        second_factors:
          description: 'enrolled: passkey, totp or recovery'
          items:
            type: string
          type: array
        surname:
          type: string
        title:
          description: job title; it replaces the one in the user's profile
          type: string
        unit:
          description: 'distinguished name of the organisational unit; empty: the top'
          type: string
        user:
          type: string
      type: object
    UserChange:
      properties:
        address:
          description: 'PATCH only: the new address of the same person'
          type: string
        bot:
          description: the account belongs to a program; turning this off revokes its tokens
          type: boolean
        company:
          type: string
        display_name:
          type: string
        email:
          type: string
        enable_persistent_chat:
          type: boolean
        given_name:
          type: string
        guest_until:
          description: 'only for a guest: the time at which the access ends'
          type: string
        name:
          type: string
        password:
          description: 8 characters or more, and no name or common password
          type: string
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
        surname:
          type: string
        title:
          description: job title, which the user then cannot change
          type: string
        unit:
          description: 'organisational unit; empty: the top'
          type: string
        user:
          description: 'POST only: address, or a name in the pool''s domain'
          type: string
      type: object
    UserErased:
      properties:
        erased:
          description: includes what a review still needs, which goes later
          items:
            $ref: '#/components/schemas/ErasedTexts'
          type: array
        needs_approval:
          description: what would need a second administrator, in words
          items:
            type: string
          type: array
        offset:
          description: of the last event that records the request; 0 with what_if
          format: int64
          type: integer
        stays:
          items:
            $ref: '#/components/schemas/KeptTexts'
          type: array
        user:
          type: string
        what_if:
          description: nothing was erased; the other fields say what would be
          type: boolean
      type: object
    Verdict:
      properties:
        details:
          items:
            type: string
          type: array
        findings:
          description: why it is not proven
          items:
            type: string
          type: array
        fingerprint:
          description: of the key that the proof was checked with
          type: string
        gaps:
          description: what is or may be missing
          items:
            $ref: '#/components/schemas/Gap'
          type: array
        key:
          description: the name and id of the key that signed
          type: string
        proof:
          description: the kind of proof
          type: string
        rests_on_signature:
          description: what only the pool's signature says
          items:
            type: string
          type: array
        result:
          description: proven, proven in part or not proven
          type: string
        selection:
          description: what the proof covers
          items:
            type: string
          type: array
        summary:
          description: at most 60 words, which begin with the result
          type: string
      type: object
    VerifyResult:
      properties:
        chain:
          description: after the last event, in hex
          type: string
        first:
          description: '0: the log was empty'
          format: int64
          type: integer
        index_roots:
          description: roots of the verifiable index that were computed again
          format: int64
          type: integer
        last:
          format: int64
          type: integer
        ok:
          type: boolean
        restored:
          description: a new pool began after the last event, with this log from a backup
          type: boolean
        trees:
          description: for each requested size
          items:
            $ref: '#/components/schemas/Tree'
          type: array
      type: object
    Wall:
      properties:
        and:
          $ref: '#/components/schemas/WallSide'
        between:
          $ref: '#/components/schemas/WallSide'
        both:
          description: people on both sides; they can use only the exempt rooms
          items:
            $ref: '#/components/schemas/PersonName'
          type: array
        both_count:
          format: int64
          type: integer
        crossings:
          items:
            $ref: '#/components/schemas/Crossing'
          type: array
        exempt:
          description: rooms that both sides may use
          items:
            $ref: '#/components/schemas/RoomName'
          type: array
        frozen:
          description: rooms that have had both sides, and that neither can use until an administrator chooses one
          items:
            $ref: '#/components/schemas/RoomName'
          type: array
        frozen_count:
          format: int64
          type: integer
        id:
          type: string
        notes:
          description: 'for people: sides that cover nobody'
          items:
            type: string
          type: array
        readers:
          description: people on a side whose role can still read all rooms
          items:
            $ref: '#/components/schemas/WallReader'
          type: array
        review:
          allOf:
            - $ref: '#/components/schemas/Review'
          description: what the barrier did not stop; only when one barrier is read
        revision:
          format: int64
          type: integer
        set_at:
          type: string
        set_by:
          type: string
        wall:
          description: its name
          type: string
      type: object
    WallChange:
      properties:
        exempt:
          allOf:
            - $ref: '#/components/schemas/ListChange'
          description: rooms that both sides may use; one that is no longer exempt is frozen
        revision:
          description: 'fail with 409 (data collision) if the object has changed since this revision; default: do not check'
          format: int64
          type: integer
      type: object
    WallOrTrial:
      anyOf:
        - $ref: '#/components/schemas/Wall'
        - $ref: '#/components/schemas/Trial'
    WallReader:
      properties:
        name:
          description: the display name, or else the address
          type: string
        roles:
          items:
            type: string
          type: array
        side:
          description: its name
          type: string
        user:
          type: string
      type: object
    WallSide:
      properties:
        kind:
          description: user, group, unit or domain
          type: string
        name:
          type: string
        people:
          description: accounts on this side
          format: int64
          type: integer
        principal:
          type: string
        rooms:
          description: that belong to this side
          format: int64
          type: integer
      type: object
    WallsAttempt:
      properties:
        at_limit:
          description: further attempts of that hour are not recorded
          type: boolean
        first:
          type: string
        last:
          type: string
        name:
          description: the display name, or else the address
          type: string
        room:
          allOf:
            - $ref: '#/components/schemas/RoomName'
          description: 'missing: it did not exist'
        side:
          description: 'name of their side; empty: none'
          type: string
        times:
          description: equal attempts count once an hour
          format: int64
          type: integer
        user:
          type: string
        what:
          description: in words
          type: string
      type: object
    WhatIf:
      properties:
        effect:
          allOf:
            - $ref: '#/components/schemas/Effect'
          description: of a change that needs an approval, or of an approval
        events:
          description: 'events that would be written; empty: nothing would change'
          items:
            type: object
          type: array
        losing:
          allOf:
            - $ref: '#/components/schemas/Losing'
          description: who would lose access, whether they are connected or not
        lowers_coverage:
          description: 'where approvals are off: what messages would lose'
          items:
            type: string
          type: array
        messages:
          description: 'of a removal: how many messages it would remove, replace or hide'
          format: int64
          type: integer
        needs_approval:
          description: what in it would need a reason and a second administrator, in words
          items:
            type: string
          type: array
        opening:
          allOf:
            - $ref: '#/components/schemas/Opening'
          description: who would leave a side of a barrier, or get rooms across one
        short_locks:
          description: feeds whose lock would be shorter than a retention
          items:
            type: string
          type: array
        what_if:
          type: boolean
      type: object
    WhoObject:
      properties:
        disabled:
          description: it is a disabled account
          type: boolean
        distinguished_name:
          description: 'empty: none'
          type: string
        exists:
          description: 'false: it no longer exists in the directory'
          type: boolean
        guest:
          description: it is a guest's account
          type: boolean
        kind:
          description: user, group, unit, domain or everyone
          type: string
        name:
          description: display name of a user, name of a group or unit
          type: string
        principal:
          type: string
      type: object
    acceptedGroups:
      properties:
        offset:
          format: int64
          type: integer
        user:
          type: string
      type: object
    clearedProfile:
      properties:
        offset:
          format: int64
          type: integer
        user:
          type: string
      type: object
  securitySchemes:
    botToken:
      scheme: bearer
      type: http
    password:
      scheme: basic
      type: http
    token:
      scheme: bearer
      type: http
info:
  description: |
    Administration of a pool, on every node's HTTPS port. The parley command line uses nothing else. Any node takes any
    request. Lists are JSON arrays; errors are problem details (RFC 9457) with a code, and where they apply the rule that was
    broken and the principal that it is about.

    A change that is sent again with the same Idempotency-Key takes effect once, on any node, for at least 24 hours.
    what_if=true answers what a change would write, and writes nothing. A change is answered when every node that lives shows
    it; nodes that did not in time are named in the header Parley-Unconfirmed, and follow when they can.

    The header Parley-Warning has a warning for people, and Parley-More says that a list goes on. After a search for words,
    Parley-Unsearched-Files counts the files that were not wholly searched, with a plus sign if there may be more. With
    file_contents=true, Parley-File-Outcomes counts the files by the outcome of their reading, as in read=5&scan=2.

    Proxies refuse or rewrite some names in a path, such as those with a slash. On every route you may write "-" in the
    place of a name, and give the name in the parameter in_path: /holds/-?in_path=2026%2F14.

    x-right is what a caller must be allowed to do, and x-roles who is. Routes with x-recorded write an event that says who
    read what, before anything is read.

    With what_if=true, the status is 200. Unless the answer's schema has the field what_if, the answer then has the
    fields of the schema WhatIf instead.

    An answer of type application/x-ndjson is a stream with one JSON object per line. The items of its contentSchema are the
    lines with results. Other lines report progress, and after a failure the last line is {"problem": ...}.

    The operations with the tag "Bot API" are for bots, and take a bot's token. Their paths begin at the root of the
    server, not at /api/v1.
  title: parley admin API
  version: "1"
openapi: 3.1.0
paths:
  /active-servers:
    get:
      operationId: getActiveServers
      parameters:
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ActiveServers'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Nodes that accept new connections
      tags:
        - ActiveServers
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    patch:
      operationId: patchActiveServers
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ActiveServersChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ActiveServers'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set the nodes that accept new connections; the others keep those they have
      tags:
        - ActiveServers
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /activity:
    get:
      operationId: getActivity
      parameters:
        - description: 'who did it: an address, or admin:NAME'
          in: query
          name: user
          schema:
            items:
              type: string
            type: array
        - description: only what names one of these rooms, and privileged reads that may have their messages
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - description: 'reads: of users too; default: all that administrators did, but for imported messages'
          in: query
          name: about
          schema:
            enum:
              - approvals
              - archiving
              - holds
              - imports
              - looks
              - people
              - reads
              - refusals
              - removals
              - roles
              - rooms
              - supervision
              - walls
            type: string
        - description: not earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: offset of the last row of the page before
          in: query
          name: before
          schema:
            format: int64
            type: integer
        - description: 0 to 500; default 25
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: answer with all rows as a CSV file, whose cells no spreadsheet takes for formulas
          in: query
          name: csv
          schema:
            type: boolean
        - description: 'without effect: a CSV file always has the column Via'
          in: query
          name: via
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Deed'
                type: array
            text/csv:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: What administrators did, or what people read, newest first and in plain words; if there may be more, Parley-Total is above the length of the answer
      tags:
        - Activity
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /add-ins:
    get:
      operationId: getAddIns
      parameters:
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/AddIn'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Add-ins, by name
      tags:
        - AddIns
      x-right: addin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    post:
      operationId: postAddIns
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AddInChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AddIn'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AddIn'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Register an add-in
      tags:
        - AddIns
      x-right: addin.change
      x-roles:
        - administrator
  /add-ins/{add_in}:
    delete:
      operationId: deleteAddInsByAddIn
      parameters:
        - in: path
          name: add_in
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove an add-in that no room uses
      tags:
        - AddIns
      x-right: addin.change
      x-roles:
        - administrator
    get:
      operationId: getAddInsByAddIn
      parameters:
        - in: path
          name: add_in
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AddIn'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One add-in
      tags:
        - AddIns
      x-right: addin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    patch:
      operationId: patchAddInsByAddIn
      parameters:
        - in: path
          name: add_in
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AddInChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AddIn'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change an add-in
      tags:
        - AddIns
      x-right: addin.change
      x-roles:
        - administrator
  /admin-tokens:
    get:
      operationId: getAdminTokens
      parameters:
        - description: only tokens of these administrators
          in: query
          name: admin
          schema:
            items:
              type: string
            type: array
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Token'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Tokens of administrators
      tags:
        - AdminTokens
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    post:
      operationId: postAdminTokens
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/TokenChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Issue a token
      tags:
        - AdminTokens
      x-right: admin.change
      x-roles:
        - administrator
  /admin-tokens/{token}:
    delete:
      operationId: deleteAdminTokensByToken
      parameters:
        - in: path
          name: token
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Revoke a token; after the answer no node accepts it
      tags:
        - AdminTokens
      x-right: admin.change
      x-roles:
        - administrator
    get:
      operationId: getAdminTokensByToken
      parameters:
        - in: path
          name: token
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One token
      tags:
        - AdminTokens
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /admins:
    get:
      operationId: getAdmins
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Admin'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Administrators with their roles
      tags:
        - Admins
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /admins/{admin}:
    get:
      operationId: getAdminsByAdmin
      parameters:
        - in: path
          name: admin
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Admin'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One administrator
      tags:
        - Admins
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    patch:
      operationId: patchAdminsByAdmin
      parameters:
        - in: path
          name: admin
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AdminChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Admin'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change the roles of an administrator; without roles and without a credential in the configuration an administrator may do nothing
      tags:
        - Admins
      x-right: admin.change
      x-roles:
        - administrator
  /approval-rule:
    delete:
      operationId: deleteApprovalRule
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ApprovalRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Ask to turn approvals off
      tags:
        - ApprovalRule
      x-right: admin.change
      x-roles:
        - administrator
    get:
      operationId: getApprovalRule
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ApprovalRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Whether erasing needs a second administrator
      tags:
        - ApprovalRule
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    post:
      operationId: postApprovalRule
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ApprovalRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: 'Turn approvals on: what erases, or ends what keeps or archives messages, is then answered with the problem waits_for_approval'
      tags:
        - ApprovalRule
      x-right: admin.change
      x-roles:
        - administrator
  /approvals:
    get:
      operationId: getApprovals
      parameters:
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Approval'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Requests that wait for a second administrator, oldest first
      tags:
        - Approvals
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /approvals/{approval}:
    delete:
      operationId: deleteApprovalsByApproval
      parameters:
        - in: path
          name: approval
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ApprovalEnded'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Decline a request, or withdraw your own
      tags:
        - Approvals
      x-right: approval.decide
      x-roles:
        - administrator
        - compliance-officer
  /approvals/{approval}/approve:
    post:
      operationId: postApprovalsByApprovalApprove
      parameters:
        - in: path
          name: approval
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ApprovalEnded'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Approve the request of another administrator; the change is made at once
      tags:
        - Approvals
      x-right: approval.decide
      x-roles:
        - administrator
        - compliance-officer
  /backup:
    get:
      operationId: getBackup
      parameters:
        - description: 'where the last backup ended; default: the whole log'
          in: query
          name: after
          schema:
            type: string
        - description: 'also the contents of the files that users have shared after this event; default: none'
          in: query
          name: files
          schema:
            format: int64
            type: integer
        - description: where the backup is stored, for the record in the log
          in: query
          name: to
          schema:
            type: string
        - description: what identifies the mount that has the backup, for the record in the log
          in: query
          name: anchor
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/BackupPiece'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: The committed log for a backup, in pieces; encrypted if the pool has a backup key (/help/operate/backup)
      tags:
        - Backup
      x-recorded: true
      x-right: backup.run
      x-roles:
        - administrator
  /backup/last:
    get:
      operationId: getBackupLast
      parameters:
        - description: 'only backups to this directory or bucket; default: all of this pool'
          in: query
          name: to
          schema:
            type: string
        - description: the end of a backup; the request is refused unless the log continues it
          in: query
          name: after
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BackupRun'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The last backup that the log records
      tags:
        - Backup
      x-right: backup.run
      x-roles:
        - administrator
  /backup/now:
    post:
      operationId: postBackupNow
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BackupNow'
        required: true
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/BackupProgress'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Make the leader write a backup to its configured destination; answers with lines of progress, then the result
      tags:
        - Backup
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /bot-tokens:
    get:
      operationId: getBotTokens
      parameters:
        - description: words in the address of the user or the name of the room
          in: query
          name: filter
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/BotToken'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Tokens with which programs use a room in the name of a user, by user
      tags:
        - BotTokens
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /bots:
    get:
      operationId: getBots
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Bot'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Bot accounts, including those of incoming webhooks, by address
      tags:
        - Bots
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postBots
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewBot'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotSecret'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: 'Make a bot or an incoming webhook: its account, its membership of a room, and its token'
      tags:
        - Bots
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /bots/{user}:
    delete:
      operationId: deleteBotsByUser
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotRemoved'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a bot account with its tokens; its messages stay
      tags:
        - Bots
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /bots/{user}/token:
    post:
      operationId: postBotsByUserToken
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewBotToken'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotSecret'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Replace the token of a bot account
      tags:
        - Bots
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /bots/v1/direct:
    post:
      operationId: botOpenDirect
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BotAPIDirectPeople'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIRoom'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Find or begin a direct conversation
      tags:
        - Bot API
  /bots/v1/events:
    get:
      operationId: botListenToAll
      parameters:
        - description: begin after the line with this cursor
          in: query
          name: after
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/BotAPIEvent'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The new messages of all rooms of the account
      tags:
        - Bot API
  /bots/v1/files:
    post:
      operationId: botUpload
      parameters:
        - description: the name of the file; required unless the body is a form (multipart/form-data) with one file and no other field
          in: query
          name: name
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/octet-stream:
            schema:
              format: binary
              type: string
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIUpload'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Upload a file for a message
      tags:
        - Bot API
  /bots/v1/files/{file}/{name}:
    get:
      operationId: botDownload
      parameters:
        - in: path
          name: file
          required: true
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Download a shared file
      tags:
        - Bot API
  /bots/v1/history:
    get:
      operationId: botReadMessages
      parameters:
        - description: separated by commas
          in: query
          name: ids
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties:
                  items:
                    $ref: '#/components/schemas/BotAPIMessage'
                  type: array
                type: object
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Some messages, by their ids
      tags:
        - Bot API
  /bots/v1/messages:
    get:
      operationId: botListen
      parameters:
        - description: begin after the message with this id
          in: query
          name: after
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/BotAPIHeard'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The new messages of the token's room
      tags:
        - Bot API
    post:
      operationId: botPost
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BotAPINewMessage'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIStoredPost'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Post a message
      tags:
        - Bot API
  /bots/v1/messages/{message}:
    delete:
      operationId: botWithdraw
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
        - description: the id of the newest version that the bot has seen
          in: query
          name: version
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIStoredPost'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Withdraw one of the bot's messages
      tags:
        - Bot API
    put:
      operationId: botCorrect
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
        - description: the id of the newest version that the bot has seen
          in: query
          name: version
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BotAPINewMessage'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIStoredPost'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Correct one of the bot's messages
      tags:
        - Bot API
  /bots/v1/messages/{message}/reactions/{emoji}:
    delete:
      operationId: botUnreact
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
        - in: path
          name: emoji
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Take a reaction back
      tags:
        - Bot API
    put:
      operationId: botReact
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
        - in: path
          name: emoji
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: React to a message
      tags:
        - Bot API
  /bots/v1/messages/{message}/thread:
    get:
      operationId: botReadThread
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
        - description: the field earlier of the previous answer
          in: query
          name: before
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIThread'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The thread of a message
      tags:
        - Bot API
  /bots/v1/pins:
    get:
      operationId: botListPins
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties:
                  items:
                    format: int64
                    type: integer
                  type: array
                type: object
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The ids of the pinned messages
      tags:
        - Bot API
  /bots/v1/pins/{message}:
    delete:
      operationId: botUnpin
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Unpin a message
      tags:
        - Bot API
    put:
      operationId: botPin
      parameters:
        - in: path
          name: message
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Pin a message
      tags:
        - Bot API
  /bots/v1/rooms:
    get:
      operationId: botListRooms
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties:
                  items:
                    $ref: '#/components/schemas/BotAPIRoom'
                  type: array
                type: object
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The account's rooms and direct conversations
      tags:
        - Bot API
  /bots/v1/rooms/{room}/files:
    post:
      operationId: botUploadInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: the name of the file; required unless the body is a form (multipart/form-data) with one file and no other field
          in: query
          name: name
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/octet-stream:
            schema:
              format: binary
              type: string
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIUpload'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Upload a file for a message, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/history:
    get:
      operationId: botReadMessagesInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: separated by commas
          in: query
          name: ids
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties:
                  items:
                    $ref: '#/components/schemas/BotAPIMessage'
                  type: array
                type: object
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Some messages, by their ids, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/members:
    get:
      operationId: botListMembers
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIMembers'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The members of a room
      tags:
        - Bot API
  /bots/v1/rooms/{room}/messages:
    post:
      operationId: botPostInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BotAPINewMessage'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIStoredPost'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Post a message, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/messages/{message}:
    delete:
      operationId: botWithdrawInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
        - description: the id of the newest version that the bot has seen
          in: query
          name: version
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIStoredPost'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Withdraw one of the bot's messages, with the token of an account
      tags:
        - Bot API
    put:
      operationId: botCorrectInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
        - description: the id of the newest version that the bot has seen
          in: query
          name: version
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/BotAPINewMessage'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIStoredPost'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Correct one of the bot's messages, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/messages/{message}/reactions/{emoji}:
    delete:
      operationId: botUnreactInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
        - in: path
          name: emoji
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Take a reaction back, with the token of an account
      tags:
        - Bot API
    put:
      operationId: botReactInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
        - in: path
          name: emoji
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: React to a message, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/messages/{message}/thread:
    get:
      operationId: botReadThreadInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
        - description: the field earlier of the previous answer
          in: query
          name: before
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIThread'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The thread of a message, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/pins:
    get:
      operationId: botListPinsInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                additionalProperties:
                  items:
                    format: int64
                    type: integer
                  type: array
                type: object
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: The ids of the pinned messages, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/pins/{message}:
    delete:
      operationId: botUnpinInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Unpin a message, with the token of an account
      tags:
        - Bot API
    put:
      operationId: botPinInRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - in: path
          name: message
          required: true
          schema:
            type: string
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Pin a message, with the token of an account
      tags:
        - Bot API
  /bots/v1/rooms/{room}/token:
    post:
      operationId: botGetRoomToken
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIToken'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - password: []
      servers:
        - url: /
      summary: Get a token for one room
      tags:
        - Bot API
  /bots/v1/search:
    get:
      operationId: botSearch
      parameters:
        - description: the field before of the previous answer
          in: query
          name: before
          schema:
            type: string
        - description: 'false: do not search the contents of files'
          in: query
          name: file_contents
          schema:
            type: string
        - description: the id of one room
          in: query
          name: room
          schema:
            type: string
        - description: the query
          in: query
          name: text
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIFound'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Search for messages
      tags:
        - Bot API
  /bots/v1/token:
    delete:
      operationId: botRevokeToken
      responses:
        "204":
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - botToken: []
      servers:
        - url: /
      summary: Revoke the token of the request
      tags:
        - Bot API
    post:
      operationId: botGetToken
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BotAPIAccountToken'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      security:
        - password: []
      servers:
        - url: /
      summary: Get a token for all rooms of an account
      tags:
        - Bot API
  /case:
    get:
      operationId: getCase
      parameters:
        - description: 'ma-chan URI, GUID, or a present or earlier name; default: all rooms'
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - description: 'who acted, or wrote or imported a message: an address, admin:NAME, group:NAME for its members in the period, hold:NAME for the custodians of a legal hold, or a bare NAME, which matches the user and the administrator of that name; default: everybody'
          in: query
          name: user
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: for the people named, also what they received or read in any room or direct conversation. It is the default, unless with_conversations is true
          in: query
          name: with_rooms
          schema:
            type: boolean
            x-default: true
        - description: export what this legal hold covers, in the place of people and rooms, with its terms and marks. since and until narrow it further, and filter replaces its terms. The hold lists the export
          in: query
          name: hold
          schema:
            type: string
        - description: a room to leave out, such as a privileged conversation; the export counts its messages. A name must mean one room
          in: query
          name: withhold_room
          schema:
            items:
              type: string
            type: array
        - description: leave out content policies, their matches, blocked texts and reviews; with selected_only also what the people did as administrators
          in: query
          name: without_policy_matches
          schema:
            type: boolean
            x-default: true
        - description: withhold the messages that any active legal hold marks to withhold, and their quotations. false produces them, except for the marks of the hold that is exported; the audit log records that
          in: query
          name: withhold_marked
          schema:
            type: boolean
            x-default: true
        - description: not earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: terms, as in the compliance search; a list has one on each line. The export produces the hits, their threads and the messages around them, and lists the other messages without their texts
          in: query
          name: filter
          schema:
            type: string
        - description: 'with filter: how many messages on either side of a hit; default 10'
          in: query
          name: around
          schema:
            format: int64
            type: integer
        - description: 'ROOM/ID=REASON: a message to leave out with its versions, files and quotations; privilege-log.csv has the reason'
          in: query
          name: withhold_message
          schema:
            items:
              type: string
            type: array
        - description: jsonl, csv, eml, lyncxml, actiance, or rsmf
          in: query
          name: format
          schema:
            type: string
            x-default: csv
        - description: option of the format, as NAME=VALUE; files=false leaves out the files
          in: query
          name: option
          schema:
            items:
              type: string
            type: array
        - description: size of an earlier checkpoint, for a consistency proof; it needs selected_only=false
          in: query
          name: earlier
          schema:
            format: int64
            type: integer
        - description: 'reveal nothing of other rooms and people; false: the proof has all events of the period'
          in: query
          name: selected_only
          schema:
            type: boolean
            x-default: true
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give 7'
          in: query
          name: version
          schema:
            enum:
              - "3"
              - "4"
              - "5"
              - "6"
              - "7"
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/FeedFile'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: 'What selected people did in selected rooms, with a proof that nothing is missing: the files of a directory for parley-verify, in pieces; the last line has ended'
      tags:
        - Case
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /case/count:
    get:
      operationId: getCaseCount
      parameters:
        - description: 'ma-chan URI, GUID, or a present or earlier name; default: all rooms'
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - description: 'who acted, or wrote or imported a message: an address, admin:NAME, group:NAME for its members in the period, hold:NAME for the custodians of a legal hold, or a bare NAME, which matches the user and the administrator of that name; default: everybody'
          in: query
          name: user
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: for the people named, also what they received or read in any room or direct conversation. It is the default, unless with_conversations is true
          in: query
          name: with_rooms
          schema:
            type: boolean
            x-default: true
        - description: export what this legal hold covers, in the place of people and rooms, with its terms and marks. since and until narrow it further, and filter replaces its terms. The hold lists the export
          in: query
          name: hold
          schema:
            type: string
        - description: a room to leave out, such as a privileged conversation; the export counts its messages. A name must mean one room
          in: query
          name: withhold_room
          schema:
            items:
              type: string
            type: array
        - description: leave out content policies, their matches, blocked texts and reviews; with selected_only also what the people did as administrators
          in: query
          name: without_policy_matches
          schema:
            type: boolean
            x-default: true
        - description: withhold the messages that any active legal hold marks to withhold, and their quotations. false produces them, except for the marks of the hold that is exported; the audit log records that
          in: query
          name: withhold_marked
          schema:
            type: boolean
            x-default: true
        - description: not earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: terms, as in the compliance search; a list has one on each line. The export produces the hits, their threads and the messages around them, and lists the other messages without their texts
          in: query
          name: filter
          schema:
            type: string
        - description: 'with filter: how many messages on either side of a hit; default 10'
          in: query
          name: around
          schema:
            format: int64
            type: integer
        - description: 'ROOM/ID=REASON: a message to leave out with its versions, files and quotations; privilege-log.csv has the reason'
          in: query
          name: withhold_message
          schema:
            items:
              type: string
            type: array
        - description: 'reveal nothing of other rooms and people; false: the proof has all events of the period'
          in: query
          name: selected_only
          schema:
            type: boolean
            x-default: true
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give 7'
          in: query
          name: version
          schema:
            enum:
              - "3"
              - "4"
              - "5"
              - "6"
              - "7"
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/CaseCount'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: How many messages, rooms, authors and files the zip file of an eDiscovery export would have
      tags:
        - Case
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /case/zip:
    get:
      operationId: getCaseZip
      parameters:
        - description: 'ma-chan URI, GUID, or a present or earlier name; default: all rooms'
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - description: 'who acted, or wrote or imported a message: an address, admin:NAME, group:NAME for its members in the period, hold:NAME for the custodians of a legal hold, or a bare NAME, which matches the user and the administrator of that name; default: everybody'
          in: query
          name: user
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: for the people named, also what they received or read in any room or direct conversation. It is the default, unless with_conversations is true
          in: query
          name: with_rooms
          schema:
            type: boolean
            x-default: true
        - description: export what this legal hold covers, in the place of people and rooms, with its terms and marks. since and until narrow it further, and filter replaces its terms. The hold lists the export
          in: query
          name: hold
          schema:
            type: string
        - description: a room to leave out, such as a privileged conversation; the export counts its messages. A name must mean one room
          in: query
          name: withhold_room
          schema:
            items:
              type: string
            type: array
        - description: leave out content policies, their matches, blocked texts and reviews; with selected_only also what the people did as administrators
          in: query
          name: without_policy_matches
          schema:
            type: boolean
            x-default: true
        - description: withhold the messages that any active legal hold marks to withhold, and their quotations. false produces them, except for the marks of the hold that is exported; the audit log records that
          in: query
          name: withhold_marked
          schema:
            type: boolean
            x-default: true
        - description: not earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: terms, as in the compliance search; a list has one on each line. The export produces the hits, their threads and the messages around them, and lists the other messages without their texts
          in: query
          name: filter
          schema:
            type: string
        - description: 'with filter: how many messages on either side of a hit; default 10'
          in: query
          name: around
          schema:
            format: int64
            type: integer
        - description: 'ROOM/ID=REASON: a message to leave out with its versions, files and quotations; privilege-log.csv has the reason'
          in: query
          name: withhold_message
          schema:
            items:
              type: string
            type: array
        - description: jsonl, csv, eml, lyncxml, actiance, or rsmf
          in: query
          name: format
          schema:
            type: string
            x-default: csv
        - description: option of the format, as NAME=VALUE; files=false leaves out the files
          in: query
          name: option
          schema:
            items:
              type: string
            type: array
        - description: size of an earlier checkpoint, for a consistency proof; it needs selected_only=false
          in: query
          name: earlier
          schema:
            format: int64
            type: integer
        - description: 'reveal nothing of other rooms and people; false: the proof has all events of the period'
          in: query
          name: selected_only
          schema:
            type: boolean
            x-default: true
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give 7'
          in: query
          name: version
          schema:
            enum:
              - "3"
              - "4"
              - "5"
              - "6"
              - "7"
            type: string
        - description: a new id of your choice, for GET /downloads/{download}
          in: query
          name: download
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/zip:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: An eDiscovery export as one zip file, with a page for browsers. If the rest cannot be written, the connection is aborted
      tags:
        - Case
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /categories:
    get:
      operationId: getCategories
      parameters:
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Category'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Categories, by name
      tags:
        - Categories
      x-right: category.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postCategories
      parameters:
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CategoryChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Category'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Category'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a category; by default nobody is allowed in it
      tags:
        - Categories
      x-right: category.change
      x-roles:
        - administrator
  /categories/{category}:
    delete:
      operationId: deleteCategoriesByCategory
      parameters:
        - in: path
          name: category
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a category that has no rooms
      tags:
        - Categories
      x-right: category.change
      x-roles:
        - administrator
    get:
      operationId: getCategoriesByCategory
      parameters:
        - in: path
          name: category
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Category'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One category
      tags:
        - Categories
      x-right: category.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    patch:
      operationId: patchCategoriesByCategory
      parameters:
        - in: path
          name: category
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CategoryChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Category'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change a category; users who lose the right to be in a room leave it
      tags:
        - Categories
      x-right: category.change
      x-roles:
        - administrator
  /categories/{category}/purge:
    post:
      operationId: postCategoriesByCategoryPurge
      parameters:
        - in: path
          name: category
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PurgeCategory'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Purged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Purge expired messages of a category now, without waiting for the next periodic purge
      tags:
        - Categories
      x-right: message.remove
      x-roles:
        - administrator
  /checkpoint:
    get:
      operationId: getCheckpoint
      parameters:
        - description: size of an earlier checkpoint, for a consistency proof
          in: query
          name: since
          schema:
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LogCheckpoint'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Signed size and Merkle root of the log; keep it to prove later that the log continues it
      tags:
        - Checkpoint
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /compliance:
    get:
      operationId: getCompliance
      parameters:
        - description: only identities that match, with * and ?
          in: query
          name: filter
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Compliance'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Compliance configurations, by scope
      tags:
        - Compliance
      x-right: compliance.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    post:
      operationId: postCompliance
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ComplianceChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Compliance'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Compliance'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a compliance configuration for a site or the pool
      tags:
        - Compliance
      x-right: compliance.change
      x-roles:
        - administrator
  /compliance-overview:
    get:
      operationId: getComplianceOverview
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ComplianceOverview'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Approvals, requests, review items, holds, and categories without archive or minimum retention
      tags:
        - ComplianceOverview
      x-right: hold.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /compliance/{scope}:
    delete:
      operationId: deleteComplianceByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a compliance configuration; the global one is reset
      tags:
        - Compliance
      x-right: compliance.change
      x-roles:
        - administrator
    get:
      operationId: getComplianceByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Compliance'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One compliance configuration
      tags:
        - Compliance
      x-right: compliance.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    patch:
      operationId: patchComplianceByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ComplianceChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Compliance'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change a compliance configuration
      tags:
        - Compliance
      x-right: compliance.change
      x-roles:
        - administrator
  /configurations:
    get:
      operationId: getConfigurations
      parameters:
        - description: only identities that match, with * and ?
          in: query
          name: filter
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Configuration'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Configurations, by scope
      tags:
        - Configurations
      x-right: configuration.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    post:
      operationId: postConfigurations
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConfigurationChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Configuration'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Configuration'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a configuration for a site or the pool
      tags:
        - Configurations
      x-right: configuration.change
      x-roles:
        - administrator
  /configurations/{scope}:
    delete:
      operationId: deleteConfigurationsByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a configuration; the global one is reset
      tags:
        - Configurations
      x-right: configuration.change
      x-roles:
        - administrator
    get:
      operationId: getConfigurationsByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Configuration'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One configuration
      tags:
        - Configurations
      x-right: configuration.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    patch:
      operationId: patchConfigurationsByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ConfigurationChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Configuration'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change a configuration
      tags:
        - Configurations
      x-right: configuration.change
      x-roles:
        - administrator
  /content-policies:
    get:
      operationId: getContentPolicies
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/ContentPolicy'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Content policies, by name, without their terms
      tags:
        - ContentPolicies
      x-right: supervision.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /content-policies/{policy}:
    delete:
      operationId: deleteContentPoliciesByPolicy
      parameters:
        - in: path
          name: policy
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a content policy
      tags:
        - ContentPolicies
      x-right: supervision.change
      x-roles:
        - administrator
        - compliance-officer
    get:
      operationId: getContentPoliciesByPolicy
      parameters:
        - in: path
          name: policy
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ContentPolicy'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One content policy
      tags:
        - ContentPolicies
      x-right: supervision.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    put:
      operationId: putContentPoliciesByPolicy
      parameters:
        - in: path
          name: policy
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: 'with what_if: try the policy on the messages since then; the log records that as a read'
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ContentPolicyChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ContentPolicyOrContentPolicyTrial'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set or change a content policy; without since, what_if has its usual answer
      tags:
        - ContentPolicies
      x-right: supervision.change
      x-roles:
        - administrator
        - compliance-officer
  /crossings:
    get:
      operationId: getCrossings
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Crossing'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Crossings that wait or are in force, newest first
      tags:
        - Crossings
      x-right: wall.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /data/export:
    get:
      operationId: getDataExport
      parameters:
        - description: what to export; default all
          in: query
          name: level
          schema:
            enum:
              - all
              - user
              - category
              - roomdirectory
              - content
            type: string
        - description: only these categories, their rooms and messages
          in: query
          name: scope
          schema:
            items:
              type: string
            type: array
        - description: only messages posted at or after this time
          in: query
          name: start_date
          schema:
            format: date-time
            type: string
        - description: also export the files that these messages link to
          in: query
          name: files
          schema:
            type: boolean
            x-default: true
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Export users, categories, rooms and messages to a file (/help/spec/export-format)
      tags:
        - Data
      x-recorded: true
      x-right: data.export
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /data/import:
    post:
      operationId: postDataImport
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: the reason of the request for four-eyes approval, if the import gives held messages another author
          in: query
          name: reason
          schema:
            type: string
        - description: add-ins, categories and rooms of a converted file replace those with their id or name
          in: query
          name: overwrite
          schema:
            type: boolean
        - description: also import the rooms, groups and exported accounts that were removed in this pool
          in: query
          name: recreate_removed
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/x-ndjson:
            schema:
              format: binary
              type: string
        required: true
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/Result'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Import an export file as a whole or not at all; answers with lines of progress, then the result or a problem with all bad rows. It can be repeated
      tags:
        - Data
      x-right: data.import
      x-roles:
        - administrator
  /deletion:
    get:
      operationId: getDeletion
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeletionStatus'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Whether automatic deletion is paused and why, and whether the pool is closed
      tags:
        - Deletion
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /device-passwords:
    delete:
      operationId: deleteDevicePasswords
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeviceRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Let users without a second factor also use their password or Kerberos
      tags:
        - DevicePasswords
      x-right: admin.change
      x-roles:
        - administrator
    get:
      operationId: getDevicePasswords
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeviceRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Whether SIP devices need device passwords, and who uses SIP without one
      tags:
        - DevicePasswords
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postDevicePasswords
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeviceRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Let SIP devices sign in only with device passwords
      tags:
        - DevicePasswords
      x-right: admin.change
      x-roles:
        - administrator
  /directories:
    get:
      operationId: getDirectories
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Directory'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: LDAP directories with their last runs, by name
      tags:
        - Directories
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /directories/{directory}:
    delete:
      operationId: deleteDirectoriesByDirectory
      parameters:
        - in: path
          name: directory
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove an LDAP directory; its accounts, groups and units stay
      tags:
        - Directories
      x-right: directory.change
      x-roles:
        - administrator
    get:
      operationId: getDirectoriesByDirectory
      parameters:
        - in: path
          name: directory
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Directory'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One LDAP directory
      tags:
        - Directories
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    put:
      operationId: putDirectoriesByDirectory
      parameters:
        - in: path
          name: directory
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/DirectoryChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Directory'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Add or change an LDAP directory; nothing is stored unless the bind works and the base exists
      tags:
        - Directories
      x-right: directory.change
      x-roles:
        - administrator
  /directories/{directory}/sync:
    post:
      operationId: postDirectoriesByDirectorySync
      parameters:
        - in: path
          name: directory
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SyncDirectory'
        required: true
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/DirectoryRun'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Read an LDAP directory now, and make the pool agree; answers with lines of progress, then the result
      tags:
        - Directories
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /directory/import:
    post:
      operationId: postDirectoryImport
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ImportDirectory'
        required: true
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/DirectoryImported'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Create, change and remove accounts, groups and units, all of them or none; answers with lines of progress, then the result or a problem with all bad rows
      tags:
        - Directory
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /downloads/{download}:
    get:
      operationId: getDownloadsByDownload
      parameters:
        - in: path
          name: download
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DownloadStatus'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: What has become of a zip file that you asked any node for, and the verdict that the recipient of a proof will get. Nodes forget a download 15 minutes after its end, and when they stop
      tags:
        - Downloads
      x-nodes: other nodes may ask with their certificate
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /duplicate-accounts:
    get:
      operationId: getDuplicateAccounts
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/DuplicateAccount'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Accounts that may belong to one person, by their present, former and mail addresses
      tags:
        - DuplicateAccounts
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /eligible:
    get:
      operationId: getEligible
      parameters:
        - description: either this
          in: query
          name: category
          schema:
            type: string
        - description: or this
          in: query
          name: room
          schema:
            type: string
        - description: members of the room, which must be an auditorium, who can become presenters
          in: query
          name: presenters
          schema:
            type: boolean
        - description: only those whom information barriers allow in a new room; the category is optional
          in: query
          name: new_room
          schema:
            type: boolean
        - description: 'with new_room: who is chosen already; an unknown name excludes nobody'
          in: query
          name: with
          schema:
            items:
              type: string
            type: array
        - description: only addresses or names that match, with * and ?
          in: query
          name: filter
          schema:
            type: string
        - description: only those with these words in their name or address
          in: query
          name: search
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/WhoObject'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: 'Principals who can be added to a category or room: allowed and not denied'
      tags:
        - Eligible
      x-right: eligible.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /endpoints:
    get:
      operationId: getEndpoints
      parameters:
        - description: only identities that match, with * and ?
          in: query
          name: filter
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Endpoint'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Additional addresses of the pool for older clients
      tags:
        - Endpoints
      x-right: endpoint.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    post:
      operationId: postEndpoints
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EndpointChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Endpoint'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Endpoint'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Add an address to the pool
      tags:
        - Endpoints
      x-right: endpoint.change
      x-roles:
        - administrator
        - operator
  /endpoints/{endpoint}:
    delete:
      operationId: deleteEndpointsByEndpoint
      parameters:
        - in: path
          name: endpoint
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove an address from the pool
      tags:
        - Endpoints
      x-right: endpoint.change
      x-roles:
        - administrator
        - operator
    get:
      operationId: getEndpointsByEndpoint
      parameters:
        - in: path
          name: endpoint
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Endpoint'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One endpoint
      tags:
        - Endpoints
      x-right: endpoint.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /feeds:
    get:
      operationId: getFeeds
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/FeedStatus'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Compliance feeds with the status on their owners
      tags:
        - Feeds
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /feeds/{feed}:
    delete:
      operationId: deleteFeedsByFeed
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a feed; a new feed with its name continues where it ended
      tags:
        - Feeds
      x-right: feed.change
      x-roles:
        - administrator
    get:
      operationId: getFeedsByFeed
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Feed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One feed with its configuration
      tags:
        - Feeds
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    put:
      operationId: putFeedsByFeed
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FeedChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Feed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a feed or change its configuration; one that would not work is refused
      tags:
        - Feeds
      x-right: feed.change
      x-roles:
        - administrator
  /feeds/{feed}/bucket:
    get:
      operationId: getFeedsByFeedBucket
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: 'first event; default: the first'
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: 'last event; default: the last that was delivered'
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: in the place of from
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: in the place of to
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: also look for foreign objects in the rest of the feed's folders, as is done without a range
          in: query
          name: whole
          schema:
            type: boolean
        - description: only compare, and leave out the files
          in: query
          name: check
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/BucketLine'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Read a feed's deliveries back from its locked bucket, and compare versions, contents and locks with the receipts
      tags:
        - Feeds
      x-recorded: true
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /feeds/{feed}/cut:
    post:
      operationId: postFeedsByFeedCut
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FeedCut'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Feed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Split a delivery that keeps failing because it is too large for the archive; the target may then have some events twice
      tags:
        - Feeds
      x-right: feed.change
      x-roles:
        - administrator
  /feeds/{feed}/deliveries:
    get:
      operationId: getFeedsByFeedDeliveries
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/FeedDelivery'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The receipts of a feed, newest first; for a locked bucket with version and lock date
      tags:
        - Feeds
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /feeds/{feed}/pause:
    post:
      operationId: postFeedsByFeedPause
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FeedPause'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Feed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Pause a feed; once it is resumed, it delivers what it has missed
      tags:
        - Feeds
      x-right: feed.pause
      x-roles:
        - administrator
        - operator
  /feeds/{feed}/proof:
    get:
      operationId: getFeedsByFeedProof
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: first event offset
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: last event offset
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: size of an earlier checkpoint, for a consistency proof
          in: query
          name: since
          schema:
            format: int64
            type: integer
        - description: 'size of the checkpoint to use, which the caller has; default: a new one'
          in: query
          name: size
          schema:
            format: int64
            type: integer
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give true'
          in: query
          name: texts
          schema:
            enum:
              - "true"
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FeedProof'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Proof for the files of a feed; the range is extended to whole files
      tags:
        - Feeds
      x-recorded: true
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /feeds/{feed}/proof/zip:
    get:
      operationId: getFeedsByFeedProofZip
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: 'the deliveries with the events from this time on; default: all'
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: and up to this time
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: a new id of your choice, for GET /downloads/{download}
          in: query
          name: download
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/zip:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The files that a feed's archive stores, with their proof, as one zip file for parley-verify
      tags:
        - Feeds
      x-recorded: true
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /feeds/{feed}/release:
    post:
      operationId: postFeedsByFeedRelease
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FeedRelease'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Feed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Say that the mails that a server has refused for good are archived in another way, or given up; then their messages can be erased
      tags:
        - Feeds
      x-right: feed.change
      x-roles:
        - administrator
  /feeds/{feed}/replay:
    get:
      operationId: getFeedsByFeedReplay
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: 'first event; default: the first that is not retired'
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: 'last event; default: the last that was delivered'
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: only the refused mails that are not released
          in: query
          name: refused
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/FeedFile'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Write again what the feed has delivered of a range, byte for byte, in whole cuts; answers with lines that have parts of the files
      tags:
        - Feeds
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /feeds/{feed}/replay/zip:
    get:
      operationId: getFeedsByFeedReplayZip
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: 'the deliveries with the events from this time on; default: all'
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: and up to this time
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: a new id of your choice, for GET /downloads/{download}
          in: query
          name: download
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/zip:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The files that a feed has delivered, written again from the log byte for byte, as one zip file
      tags:
        - Feeds
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /feeds/{feed}/resume:
    post:
      operationId: postFeedsByFeedResume
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Feed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Resume a feed
      tags:
        - Feeds
      x-right: feed.pause
      x-roles:
        - administrator
        - operator
  /feeds/{feed}/retire:
    post:
      operationId: postFeedsByFeedRetire
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/FeedRetire'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FeedRetirement'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Record that the deliveries up to a time may be deleted; the pool deletes no file itself
      tags:
        - Feeds
      x-right: feed.change
      x-roles:
        - administrator
  /feeds/{feed}/stored:
    get:
      operationId: getFeedsByFeedStored
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: 'first event; default: the first'
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: 'last event; default: the last that was delivered'
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: in the place of from
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: in the place of to
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: also look for foreign objects in the rest of the feed's folders, as is done without a range
          in: query
          name: whole
          schema:
            type: boolean
        - description: only compare, and leave out the files
          in: query
          name: check
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/BucketLine'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: The files that a feed's directories and buckets really have, for a proof
      tags:
        - Feeds
      x-recorded: true
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /feeds/{feed}/texts:
    get:
      operationId: getFeedsByFeedTexts
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: first event offset
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: last event offset
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: offset of the last receipt, as in proof.json
          in: query
          name: end
          schema:
            format: int64
            type: integer
        - description: size of the checkpoint
          in: query
          name: size
          schema:
            format: int64
            type: integer
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Texts and context for a proof, one piece per line; if the rest cannot be read the last line is {problem}
      tags:
        - Feeds
      x-recorded: true
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /file-reading:
    delete:
      operationId: deleteFileReading
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FileReading'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Stop reading the contents of files
      tags:
        - FileReading
      x-right: supervision.change
      x-roles:
        - administrator
        - compliance-officer
    get:
      operationId: getFileReading
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FileReading'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Whether the pool reads the contents of files, and the number of files by outcome
      tags:
        - FileReading
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    post:
      operationId: postFileReading
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FileReading'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Read the contents of files again
      tags:
        - FileReading
      x-right: supervision.change
      x-roles:
        - administrator
        - compliance-officer
  /findings:
    get:
      operationId: getFindings
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Finding'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: What parley doctor finds, with what to do
      tags:
        - Findings
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /groups:
    get:
      operationId: getGroups
      parameters:
        - description: words in the name or description
          in: query
          name: filter
          schema:
            type: string
        - description: only groups that contain one of these, directly or through other groups
          in: query
          name: member
          schema:
            items:
              type: string
            type: array
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Group'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Groups, by name
      tags:
        - Groups
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postGroups
      parameters:
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/GroupChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Group'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Group'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a group
      tags:
        - Groups
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /groups/{group}:
    delete:
      operationId: deleteGroupsByGroup
      parameters:
        - in: path
          name: group
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a group that has no policy, and that no category refers to
      tags:
        - Groups
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
    get:
      operationId: getGroupsByGroup
      parameters:
        - in: path
          name: group
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Group'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One group
      tags:
        - Groups
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    patch:
      operationId: patchGroupsByGroup
      parameters:
        - in: path
          name: group
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/GroupChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Group'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change a group; users who lose the right to be in a room leave it
      tags:
        - Groups
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /holds:
    get:
      operationId: getHolds
      parameters:
        - description: include released holds
          in: query
          name: released
          schema:
            type: boolean
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: only the active holds that name one of these people, also through a group
          in: query
          name: user
          schema:
            items:
              type: string
            type: array
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Hold'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Legal holds, by name
      tags:
        - Holds
      x-right: hold.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /holds/{hold}:
    delete:
      operationId: deleteHoldsByHold
      parameters:
        - in: path
          name: hold
          required: true
          schema:
            type: string
        - description: for people
          in: query
          name: reason
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Release a legal hold
      tags:
        - Holds
      x-right: hold.change
      x-roles:
        - administrator
        - compliance-officer
    get:
      operationId: getHoldsByHold
      parameters:
        - in: path
          name: hold
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Hold'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One legal hold, even if it is released
      tags:
        - Holds
      x-right: hold.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    put:
      operationId: putHoldsByHold
      parameters:
        - in: path
          name: hold
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/HoldChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Hold'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set or change a legal hold; messages under a hold cannot be removed, replaced or purged
      tags:
        - Holds
      x-right: hold.change
      x-roles:
        - administrator
        - compliance-officer
  /holds/{hold}/marks:
    post:
      operationId: postHoldsByHoldMarks
      parameters:
        - in: path
          name: hold
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/MarksChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MarksSet'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Mark messages that the exports of a legal hold produce or withhold whatever its terms, or unmark them
      tags:
        - Holds
      x-right: hold.change
      x-roles:
        - administrator
        - compliance-officer
  /holds/{hold}/matter:
    get:
      operationId: getHoldsByHoldMatter
      parameters:
        - in: path
          name: hold
          required: true
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Matter'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The search terms, marked messages and eDiscovery exports of a legal hold, even if it is released
      tags:
        - Holds
      x-recorded: true
      x-right: hold.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /holds/{hold}/terms:
    put:
      operationId: putHoldsByHoldTerms
      parameters:
        - in: path
          name: hold
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/TermsChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/TermsSet'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set the search terms that narrow the exports of a legal hold; the hold keeps as much as before
      tags:
        - Holds
      x-right: hold.change
      x-roles:
        - administrator
        - compliance-officer
  /invitations:
    get:
      operationId: getInvitations
      parameters:
        - description: only invitations with this status
          in: query
          name: status
          schema:
            enum:
              - queued
              - sent
              - failed
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Invitation'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The last mailed invitation of each account that cannot sign in yet, by account
      tags:
        - Invitations
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postInvitations
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: 'send an empty line every second, so that no proxy closes the request; the last line is the answer, or {"problem": ...}'
          in: query
          name: keep_alive
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Invite'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Invitations'
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/Invitations'
                  type: array
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Invite a list of people, and create the accounts that they lack; each request makes new links, which replace the last
      tags:
        - Invitations
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /jobs:
    get:
      operationId: getJobs
      parameters:
        - description: list each job for every node
          in: query
          name: all_nodes
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/JobStatus'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Background jobs with their last success and error; failing ones come first
      tags:
        - Jobs
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /keys:
    get:
      operationId: getKeys
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Key'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Present, replaced and available keys for signing checkpoints, and the nodes that have them
      tags:
        - Keys
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    post:
      operationId: postKeys
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RotateKey'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Key'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Replace the key that signs checkpoints; the node that answers must have both keys, the others the new one
      tags:
        - Keys
      x-right: key.rotate
      x-roles:
        - administrator
  /keys/secrets:
    get:
      operationId: getKeysSecrets
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/UnsafeSecrets'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Passwords, second factors and other secrets whose key is revoked or missing
      tags:
        - Keys
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /leader:
    post:
      operationId: postLeader
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Transfer'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Transfer the leadership
      tags:
        - Leader
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /locked-buckets:
    get:
      operationId: getLockedBuckets
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  type: string
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The buckets with Object Lock to which feeds may deliver, by the configuration of the node that answers
      tags:
        - LockedBuckets
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /log/events:
    get:
      operationId: getLogEvents
      parameters:
        - description: first event offset
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: last event offset
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: ma-chan URI, GUID, or a present or earlier name
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - description: 'who acted, or wrote an imported message: an address, admin:NAME, node:NAME, or a name alone'
          in: query
          name: user
          schema:
            items:
              type: string
            type: array
        - description: not earlier, RFC 3339; for an imported message also the time when it was posted
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339; as since
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: 'only events by which somebody saw messages or files or could see them, of the rooms if any are given: joined, parted, history_read, message_searched, file_downloaded, admin_read, feed_set. With from or since it begins with the joined of those who were in a room then, and the feed_set of the feeds. A parted with the reason node_lost stands for the node_lost or node_started that ended the session'
          in: query
          name: reads
          schema:
            type: boolean
        - description: only these kinds
          in: query
          name: kind
          schema:
            items:
              type: string
            type: array
        - description: continue with new events until the client disconnects or loses the right; without from only new events
          in: query
          name: follow
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Events, one JSON object per line; if the rest cannot be read the last line is {problem}
      tags:
        - Log
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /log/records:
    get:
      operationId: getLogRecords
      parameters:
        - description: first event offset
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: last event offset
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Stored events without message text, one {at, event} per line; if the rest cannot be read the last line is {problem}
      tags:
        - Log
      x-recorded: true
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /log/state:
    get:
      operationId: getLogState
      parameters:
        - description: offset, or time in RFC 3339
          in: query
          name: at
          schema:
            type: string
        - description: ma-chan URI, GUID, or the name at that time
          in: query
          name: room
          schema:
            type: string
        - description: number of last messages, 0 to 10000; default 25
          in: query
          name: messages
          schema:
            format: int64
            type: integer
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: 'The pool at a time in the past: lines of progress {done, total}, then the pool, then a line for each room; with room only that room, with the users who could see it and its last messages'
      tags:
        - Log
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /log/verify:
    get:
      operationId: getLogVerify
      parameters:
        - description: first event offset
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: last event offset
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: size of a checkpoint; the result then has the root of that many events
          in: query
          name: size
          schema:
            items:
              format: int64
              type: integer
            type: array
        - description: name of the node that shall answer, as behind a load balancer
          in: query
          name: node
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/VerifyResult'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Verify the log of the node that answers; answers with lines of progress, then the result or a problem
      tags:
        - Log
      x-right: log.verify
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /machines:
    get:
      operationId: getMachines
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Machine'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The same of all nodes; one that does not answer within 5 s has an error
      tags:
        - Machines
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /members:
    post:
      operationId: postMembers
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AddMember'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Add a node as a standby or as a voter; a voter gets its vote after it has caught up
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /members/{member}:
    delete:
      operationId: deleteMembersByMember
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a node
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /members/{member}/demote:
    post:
      operationId: postMembersByMemberDemote
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a voter a standby; refused if the other voters need it
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /members/{member}/drain:
    delete:
      operationId: deleteMembersByMemberDrain
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a drained node accept clients again
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
    post:
      operationId: postMembersByMemberDrain
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a node hand its clients and the leadership over to the others; the answer comes when it has none left. Refused if no other node can take the clients or the leadership; what_if checks that too
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /members/{member}/promote:
    post:
      operationId: postMembersByMemberPromote
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a standby a voter; waits until it has caught up
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /members/{member}/restart:
    post:
      operationId: postMembersByMemberRestart
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Restart a node; refused if the pool needs it, or if it would not start again, which what_if checks too
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /members/{member}/shed:
    post:
      operationId: postMembersByMemberShed
      parameters:
        - in: path
          name: member
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Shed'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MemberChanged'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a node send some of its SIP clients to the others; it accepts no new ones for 10 s while the others do
      tags:
        - Members
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /messages:
    get:
      operationId: getMessages
      parameters:
        - description: words and phrases in quotes; without match_clause and case_sensitive also AND, OR, NOT, NEAR/5 and brackets, and a list that finds any of its lines
          in: query
          name: filter
          schema:
            type: string
        - in: query
          name: match_clause
          schema:
            enum:
              - all
              - or
              - exact
            type: string
        - in: query
          name: case_sensitive
          schema:
            type: boolean
        - in: query
          name: start_date
          schema:
            format: date-time
            type: string
        - in: query
          name: end_date
          schema:
            format: date-time
            type: string
        - description: these people, the members of group:NAME, or the custodians of hold:NAME
          in: query
          name: user_uri
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: for the people named, also what they received or read in any room or direct conversation. It is the default, unless with_conversations is true
          in: query
          name: with_rooms
          schema:
            type: boolean
            x-default: true
        - description: only in these rooms
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - description: 'false: only messages. By default there are also entries for names, topics and descriptions of rooms, profiles, blocked texts, and uploads never posted'
          in: query
          name: all_texts
          schema:
            type: boolean
        - description: only what this legal hold covers, in the place of people and rooms; dates narrow it further. Its terms do not apply unless filter repeats them
          in: query
          name: hold
          schema:
            type: string
        - description: also find messages and uploads by the contents of their files, and show excerpts
          in: query
          name: file_contents
          schema:
            type: boolean
            x-default: true
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/FoundMessage'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Messages of all rooms that match a filter, room by room and oldest first
      tags:
        - Messages
      x-recorded: true
      x-right: message.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /messages/page:
    get:
      operationId: getMessagesPage
      parameters:
        - description: 'words and phrases in quotes; without match_clause also AND, OR, NOT, NEAR/5 and brackets, and a list that finds any of its lines; default: any message'
          in: query
          name: filter
          schema:
            type: string
        - in: query
          name: match_clause
          schema:
            enum:
              - all
              - or
              - exact
            type: string
        - description: these people, the members of group:NAME, or the custodians of hold:NAME
          in: query
          name: user_uri
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: for the people named, also what they received or read in any room or direct conversation. It is the default, unless with_conversations is true
          in: query
          name: with_rooms
          schema:
            type: boolean
            x-default: true
        - description: 'in one of these rooms or categories; default: all'
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - in: query
          name: category
          schema:
            items:
              type: string
            type: array
        - in: query
          name: start_date
          schema:
            format: date-time
            type: string
        - in: query
          name: end_date
          schema:
            format: date-time
            type: string
        - in: query
          name: oldest_first
          schema:
            type: boolean
        - description: offset of the last hit of the page before
          in: query
          name: after
          schema:
            format: int64
            type: integer
        - description: 0 to 500; default 25
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: 'false: only messages. By default there are also entries for names, topics and descriptions of rooms, profiles, blocked texts, and uploads never posted'
          in: query
          name: all_texts
          schema:
            type: boolean
        - description: only what this legal hold covers, in the place of people and rooms; dates narrow it further. Its terms do not apply unless filter repeats them
          in: query
          name: hold
          schema:
            type: string
        - description: also find messages and uploads by the contents of their files, and show excerpts
          in: query
          name: file_contents
          schema:
            type: boolean
            x-default: true
        - description: answer with all hits, at most 10000, as a CSV file, whose cells no spreadsheet takes for formulas
          in: query
          name: csv
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/SearchHit'
                type: array
            text/csv:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: A page of the messages of all rooms that match, by the time of posting, with earlier versions; Parley-Total counts them from here on, up to 10001
      tags:
        - Messages
      x-recorded: true
      x-right: message.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /messages/unsearched:
    get:
      operationId: getMessagesUnsearched
      parameters:
        - description: these people, the members of group:NAME, or the custodians of hold:NAME
          in: query
          name: user_uri
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: for the people named, also what they received or read in any room or direct conversation. It is the default, unless with_conversations is true
          in: query
          name: with_rooms
          schema:
            type: boolean
            x-default: true
        - description: 'in one of these rooms or categories; default: all'
          in: query
          name: room
          schema:
            items:
              type: string
            type: array
        - in: query
          name: category
          schema:
            items:
              type: string
            type: array
        - in: query
          name: start_date
          schema:
            format: date-time
            type: string
        - in: query
          name: end_date
          schema:
            format: date-time
            type: string
        - description: only what this legal hold covers, in the place of people and rooms; dates narrow it further. Its terms do not apply unless filter repeats them
          in: query
          name: hold
          schema:
            type: string
        - description: answer with a CSV file, whose cells no spreadsheet takes for formulas
          in: query
          name: csv
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/UnsearchedFile'
                type: array
            text/csv:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: All files of some people, rooms and period that the pool has not wholly read, so that a search can miss their words
      tags:
        - Messages
      x-recorded: true
      x-right: message.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /names:
    get:
      operationId: getNames
      parameters:
        - description: a GUID, a ma-chan URI, group:GUID or ou:GUID; at most 100
          in: query
          name: id
          schema:
            items:
              type: string
            type: array
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Name'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Names of rooms, categories, add-ins, groups, units, accounts and barriers, by their ids; without those that are removed, or that the caller may not see
      tags:
        - Names
  /node:
    get:
      operationId: getNode
      parameters:
        - description: answer when the node has applied the event at this offset, or after 10 s
          in: query
          name: applied
          schema:
            format: int64
            type: integer
        - description: name of the node that shall answer, as behind a load balancer
          in: query
          name: node
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/NodeStatus'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Status of the node that answers; other nodes may use it with their certificate
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/adapters:
    get:
      operationId: getNodeAdapters
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/FeedAdapter'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The archive adapters of the node that answers
      tags:
        - Node
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/attempts:
    get:
      operationId: getNodeAttempts
      parameters:
        - description: id of the account
          in: query
          name: id
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/History'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Wrong passwords of an account that this node has sent to Active Directory, to avoid a lockout
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/digest:
    get:
      operationId: getNodeDigest
      parameters:
        - description: offset; the answer waits up to 5 s for it. If the state is already beyond it, or does not reach it, the answer has no state; in the second case it has an earlier offset
          in: query
          name: at
          schema:
            format: int64
            type: integer
        - description: name of the node that shall answer, as behind a load balancer
          in: query
          name: node
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Digest'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Chain value and hash of the state at an offset, on the node that answers; they are equal on all nodes
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/directories:
    get:
      operationId: getNodeDirectories
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Directory'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: What this node knows of the runs of LDAP directories
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /node/feeds:
    get:
      operationId: getNodeFeeds
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/FeedStatus'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Compliance feeds with the status on the node that answers; other nodes may use it with their certificate
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/feeds/{feed}/files:
    get:
      operationId: getNodeFeedsByFeedFiles
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Holdings'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The deliveries of a feed that the answering node has in its directories
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: feed.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/feeds/{feed}/stock:
    get:
      operationId: getNodeFeedsByFeedStock
      parameters:
        - in: path
          name: feed
          required: true
          schema:
            type: string
        - description: 'first event; default: the first'
          in: query
          name: from
          schema:
            format: int64
            type: integer
        - description: 'last event; default: the last that was delivered'
          in: query
          name: to
          schema:
            format: int64
            type: integer
        - description: a file whose chunk is wanted, in place of the stock
          in: query
          name: file
          schema:
            type: string
        - description: the first byte of that chunk
          in: query
          name: at
          schema:
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/NodeArchive'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: 'Only for other nodes: what the answering node has in a feed''s directories'
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: feed.prove
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /node/guesses:
    get:
      operationId: getNodeGuesses
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Guess'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Wrong passwords that the node which answers has counted in the last minutes, so that all nodes slow down guessing
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/keys:
    get:
      operationId: getNodeKeys
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/NodeKeys'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Public keys with which the node that answers can sign checkpoints
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/machine:
    get:
      operationId: getNodeMachine
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Machine'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Clock, disk, certificate and unusual settings of the node that answers
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /node/sip-trace:
    post:
      operationId: postNodeSipTrace
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SIPTraceNodeRequest'
        required: true
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/SIPTraceRecord'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: The part of a SIP trace that the node which answers sees; only for the node that recorded it
      tags:
        - Node
      x-nodes: other nodes may ask with their certificate
      x-right: pool.itself
      x-roles: []
  /notice:
    delete:
      operationId: deleteNotice
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MonitoringNotice'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove the notice of monitoring
      tags:
        - Notice
      x-right: configuration.change
      x-roles:
        - administrator
    get:
      operationId: getNotice
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MonitoringNotice'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The notice of monitoring, and who has accepted it
      tags:
        - Notice
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    put:
      operationId: putNotice
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/MonitoringNoticeChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MonitoringNotice'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set the notice of monitoring, which people must accept in the web client
      tags:
        - Notice
      x-right: configuration.change
      x-roles:
        - administrator
  /openapi.json:
    get:
      operationId: getOpenapiJson
      responses:
        "200":
          content:
            application/json:
              schema:
                type: object
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: This description as JSON
      tags:
        - Openapi
  /openapi.yaml:
    get:
      operationId: getOpenapiYaml
      responses:
        "200":
          content:
            application/yaml:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: This description
      tags:
        - Openapi
  /policies:
    get:
      operationId: getPolicies
      parameters:
        - description: only identities that match, with * and ?
          in: query
          name: filter
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Policy'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Policies, by scope
      tags:
        - Policies
      x-right: policy.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postPolicies
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PolicyChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Policy'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Policy'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a policy for a scope
      tags:
        - Policies
      x-right: policy.change
      x-roles:
        - administrator
  /policies/{scope}:
    delete:
      operationId: deletePoliciesByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: remove it even if it is granted
          in: query
          name: force
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a policy; the global one is reset
      tags:
        - Policies
      x-right: policy.change
      x-roles:
        - administrator
    get:
      operationId: getPoliciesByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Policy'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One policy
      tags:
        - Policies
      x-right: policy.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    patch:
      operationId: patchPoliciesByScope
      parameters:
        - in: path
          name: scope
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PolicyChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Policy'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change a policy; users who may no longer use persistent chat leave all rooms
      tags:
        - Policies
      x-right: policy.change
      x-roles:
        - administrator
  /policies/grant:
    post:
      operationId: postPoliciesGrant
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/GrantPolicy'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Granted'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Grant a policy to users, groups and organisational units, to all of them or none
      tags:
        - Policies
      x-right: policy.grant
      x-roles:
        - administrator
        - user-administrator
  /pool:
    get:
      operationId: getPool
      parameters:
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PoolInfo'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Domain, address, site and leader of the pool
      tags:
        - Pool
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
    patch:
      operationId: patchPool
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/PoolChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PoolInfo'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set the site of the pool
      tags:
        - Pool
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /projections:
    get:
      operationId: getProjections
      parameters:
        - description: name of the node that shall answer, as behind a load balancer
          in: query
          name: node
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/ProjectionStatus'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Projections on the node that answers
      tags:
        - Projections
      x-right: projection.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /projections/{projection}/rebuild:
    post:
      operationId: postProjectionsByProjectionRebuild
      parameters:
        - in: path
          name: projection
          required: true
          schema:
            type: string
        - description: 'send an empty line every second, so that no proxy closes the request; the last line is the answer, or {"problem": ...}'
          in: query
          name: keep_alive
          schema:
            type: boolean
        - description: name of the node that shall answer, as behind a load balancer
          in: query
          name: node
          schema:
            type: string
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ProjectionStatus'
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/ProjectionStatus'
                  type: array
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a projection of the node that answers again from the log; the present data is used until the new data is complete
      tags:
        - Projections
      x-right: projection.rebuild
      x-roles:
        - administrator
        - operator
  /pulse:
    get:
      operationId: getPulse
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Minute'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Posts, waits and people of the last hour, by minute, since the node that answers has started
      tags:
        - Pulse
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /resume:
    post:
      operationId: postResume
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: name of the node that shall answer, as behind a load balancer
          in: query
          name: node
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ResumePool'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PoolResumed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: End the pause of automatic deletion, and open a closed pool; what_if shows what is due, and shows operators the totals
      tags:
        - Resume
      x-right: pool.resume
      x-roles:
        - administrator
  /review/close:
    post:
      operationId: postReviewClose
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CloseItems'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ItemsReviewed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Close review items with a verdict, all of them or none
      tags:
        - Review
      x-right: review.decide
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /review/context:
    get:
      operationId: getReviewContext
      parameters:
        - description: 1 to 50 ids, such as 1-4711
          in: query
          name: item
          schema:
            items:
              type: string
            type: array
        - description: messages on either side, 0 to 10; default 10; 0 also leaves out the thread
          in: query
          name: around
          schema:
            format: int64
            type: integer
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/ItemInContext'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Display review items with their texts and context; only displayed items can be decided
      tags:
        - Review
      x-recorded: true
      x-right: review.decide
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /review/items:
    get:
      operationId: getReviewItems
      parameters:
        - description: 'its name or number; 0: the queue of the compliance officers'
          in: query
          name: supervision
          schema:
            type: string
        - description: 'default: open, or the status that the verdict implies'
          in: query
          name: status
          schema:
            enum:
              - open
              - escalated
              - overdue
              - closed
              - kept
              - all
            type: string
        - description: the latest one
          in: query
          name: verdict
          schema:
            enum:
              - no-issue
              - false-positive
              - violation
              - escalated
            type: string
        - description: written by these people, under any address
          in: query
          name: author
          schema:
            items:
              type: string
            type: array
        - description: matches of this content policy, even a removed one
          in: query
          name: policy
          schema:
            type: string
        - description: not written earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not written later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: the last item of the page before
          in: query
          name: after
          schema:
            type: string
        - description: 0 to 500; default 25
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: answer with all selected items as a CSV file for a spreadsheet
          in: query
          name: csv
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/ReviewItem'
                type: array
            text/csv:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Items that the caller can review, with notes and actions but without texts; of open ones first the reports, then the others by queue, day and room
      tags:
        - Review
      x-recorded: true
      x-right: review.decide
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /review/items/{item}/escalate:
    post:
      operationId: postReviewItemsByItemEscalate
      parameters:
        - in: path
          name: item
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EscalateItem'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ItemsReviewed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Leave the verdict on a review item to another person
      tags:
        - Review
      x-right: review.decide
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /review/items/{item}/file:
    get:
      operationId: getReviewItemsByItemFile
      parameters:
        - in: path
          name: item
          required: true
          schema:
            type: string
        - description: its id in the item; required
          in: query
          name: file
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The content of a file in the context of a review item
      tags:
        - Review
      x-recorded: true
      x-right: review.decide
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /review/items/{item}/hide:
    post:
      operationId: postReviewItemsByItemHide
      parameters:
        - in: path
          name: item
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MessagesRemoved'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Hide the message of a review item from users, with all its versions and files
      tags:
        - Review
      x-right: message.hide
      x-roles:
        - administrator
        - compliance-officer
  /review/items/{item}/hold:
    post:
      operationId: postReviewItemsByItemHold
      parameters:
        - in: path
          name: item
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Hold'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Set a legal hold on what the author of a review item wrote or received on that day
      tags:
        - Review
      x-right: hold.change
      x-roles:
        - administrator
        - compliance-officer
  /review/items/{item}/release:
    post:
      operationId: postReviewItemsByItemRelease
      parameters:
        - in: path
          name: item
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ItemsReviewed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Let retention and the erasure of a person take the text that a violation keeps
      tags:
        - Review
      x-right: hold.change
      x-roles:
        - administrator
        - compliance-officer
  /review/queues:
    get:
      operationId: getReviewQueues
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/ReviewQueue'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The review queues of the caller, with their numbers of items
      tags:
        - Review
      x-right: review.decide
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /rooms:
    get:
      operationId: getRooms
      parameters:
        - description: words in the name
          in: query
          name: filter
          schema:
            type: string
        - description: search for the words in the description too
          in: query
          name: search_description
          schema:
            type: boolean
        - description: only rooms of these categories
          in: query
          name: category
          schema:
            items:
              type: string
            type: array
        - description: only rooms with one of these add-ins
          in: query
          name: add_in
          schema:
            items:
              type: string
            type: array
        - description: only rooms with one of these as manager
          in: query
          name: manager
          schema:
            items:
              type: string
            type: array
        - description: only rooms with one of these as member
          in: query
          name: member
          schema:
            items:
              type: string
            type: array
        - in: query
          name: privacy
          schema:
            items:
              enum:
                - open
                - closed
                - secret
              type: string
            type: array
        - in: query
          name: type
          schema:
            items:
              enum:
                - normal
                - auditorium
              type: string
            type: array
        - in: query
          name: invitations
          schema:
            items:
              enum:
                - inherit
                - "false"
              type: string
            type: array
        - description: only disabled rooms, or only enabled ones
          in: query
          name: disabled
          schema:
            type: boolean
        - description: only rooms that some user can manage, or only those that none can
          in: query
          name: managed
          schema:
            type: boolean
        - description: only direct conversations, or only other rooms
          in: query
          name: direct
          schema:
            type: boolean
        - description: only rooms whose messages have more than this number of megabytes (1,048,576 bytes); it reads all messages
          in: query
          name: chat_content_exceeds_mb
          schema:
            format: int64
            type: integer
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Room'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Rooms, by name
      tags:
        - Rooms
      x-right: room.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postRooms
      parameters:
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RoomChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Room'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Room'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create a room
      tags:
        - Rooms
      x-right: room.create
      x-roles:
        - administrator
  /rooms/{room}:
    delete:
      operationId: deleteRoomsByRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove a room with its messages; the log still has its events without the text
      tags:
        - Rooms
      x-right: room.remove
      x-roles:
        - administrator
    get:
      operationId: getRoomsByRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Room'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One room
      tags:
        - Rooms
      x-right: room.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    patch:
      operationId: patchRoomsByRoom
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RoomChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Room'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change a room; a new category moves it
      tags:
        - Rooms
      x-right: room.change
      x-roles:
        - administrator
  /rooms/{room}/clear:
    post:
      operationId: postRoomsByRoomClear
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/ClearRoom'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MessagesRemoved'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove all messages of a room up to and including a time
      tags:
        - Rooms
      x-right: message.remove
      x-roles:
        - administrator
  /rooms/{room}/conversation:
    get:
      operationId: getRoomsByRoomConversation
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: 'around the message with this message_id: up to result_size before it, and as many from it on; with 0 it alone'
          in: query
          name: id
          schema:
            format: int64
            type: integer
        - description: before the message with this message_id
          in: query
          name: before
          schema:
            format: int64
            type: integer
        - description: after that one
          in: query
          name: after
          schema:
            format: int64
            type: integer
        - description: only the thread of the message with this message_id, from its beginning or from after
          in: query
          name: thread
          schema:
            format: int64
            type: integer
        - description: 'in the place of id: the first message with this file'
          in: query
          name: file
          schema:
            type: string
        - description: leave out what was posted or edited later
          in: query
          name: at
          schema:
            format: date-time
            type: string
        - description: 0 to 500; default 25
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: 'false: only messages. By default changes of the name, topic and description are entries too'
          in: query
          name: all_texts
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Said'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: 'A part of a room in the order of posting, by default its end: each message with all versions, and who removed it'
      tags:
        - Rooms
      x-recorded: true
      x-right: message.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /rooms/{room}/crossings:
    post:
      operationId: postRoomsByRoomCrossings
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewCrossing'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Crossing'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Crossing'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Apply for one person to cross the information barriers of a room
      tags:
        - Rooms
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
  /rooms/{room}/crossings/approve:
    post:
      operationId: postRoomsByRoomCrossingsApprove
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CrossingApproval'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Crossing'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Approve a crossing that somebody else has applied for
      tags:
        - Rooms
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
  /rooms/{room}/crossings/end:
    post:
      operationId: postRoomsByRoomCrossingsEnd
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Crosser'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: End a crossing, or decline one that waits
      tags:
        - Rooms
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
  /rooms/{room}/file:
    get:
      operationId: getRoomsByRoomFile
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: its id; required
          in: query
          name: file
          schema:
            type: string
        - description: under which a browser saves it
          in: query
          name: name
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The content of a file that was shared in a room
      tags:
        - Rooms
      x-recorded: true
      x-right: message.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /rooms/{room}/insiders:
    get:
      operationId: getRoomsByRoomInsiders
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: not earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: answer with all rows as a CSV file, whose cells no spreadsheet takes for formulas
          in: query
          name: csv
          schema:
            type: boolean
        - description: 'without effect: a CSV file always has the column Via'
          in: query
          name: via
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Insider'
                type: array
            text/csv:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Who could read a room, from when to when and why, and who did; the room may have been removed
      tags:
        - Rooms
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /rooms/{room}/messages:
    get:
      operationId: getRoomsByRoomMessages
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: words separated by blanks
          in: query
          name: filter
          schema:
            type: string
        - in: query
          name: match_clause
          schema:
            enum:
              - all
              - or
              - exact
            type: string
        - in: query
          name: case_sensitive
          schema:
            type: boolean
        - in: query
          name: start_date
          schema:
            format: date-time
            type: string
        - in: query
          name: end_date
          schema:
            format: date-time
            type: string
        - description: these people, the members of group:NAME, or the custodians of hold:NAME
          in: query
          name: user_uri
          schema:
            items:
              type: string
            type: array
        - description: for the people named, of all that they received only the direct conversations
          in: query
          name: with_conversations
          schema:
            type: boolean
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: for the people named, also what they received or read
          in: query
          name: with_rooms
          schema:
            type: boolean
        - description: only the messages with these message_ids
          in: query
          name: id
          schema:
            items:
              format: int64
              type: integer
            type: array
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/Message'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: Messages of a room, oldest first
      tags:
        - Rooms
      x-recorded: true
      x-right: message.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /rooms/{room}/messages/remove:
    post:
      operationId: postRoomsByRoomMessagesRemove
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RemoveMessages'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MessagesRemoved'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove, replace or hide messages of a room, with all their versions and files; the log still has the events without the text
      tags:
        - Rooms
      x-right: message.remove
      x-roles:
        - administrator
  /rooms/{room}/past:
    get:
      operationId: getRoomsByRoomPast
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: 'default: now'
          in: query
          name: at
          schema:
            format: date-time
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RoomMoment'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The settings and lists that a room had at a time, and who was in it
      tags:
        - Rooms
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /rooms/{room}/readers:
    get:
      operationId: getRoomsByRoomReaders
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: the message with this message_id, with all versions and files
          in: query
          name: id
          schema:
            format: int64
            type: integer
        - description: the file with this id
          in: query
          name: file
          schema:
            type: string
        - description: not earlier, RFC 3339
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: not later, RFC 3339
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: answer with all rows as a CSV file, whose cells no spreadsheet takes for formulas
          in: query
          name: csv
          schema:
            type: boolean
        - description: 'without effect: a CSV file always has the column Via'
          in: query
          name: via
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Reader'
                type: array
            text/csv:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Who got a message, a file, or anything of a room, when and how
      tags:
        - Rooms
      x-recorded: true
      x-right: log.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /rooms/{room}/why:
    get:
      operationId: getRoomsByRoomWhy
      parameters:
        - in: path
          name: room
          required: true
          schema:
            type: string
        - description: address or display name; required
          in: query
          name: user
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Condition'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Why a user can, or cannot, enter a room
      tags:
        - Rooms
      x-right: eligible.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /searches/erase:
    post:
      operationId: postSearchesErase
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/EraseSearches'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SearchesErased'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Erase the words of searches from the audit log
      tags:
        - Searches
      x-right: message.remove
      x-roles:
        - administrator
  /second-factor:
    delete:
      operationId: deleteSecondFactor
      parameters:
        - description: roles still need one
          in: query
          name: keep_roles
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FactorRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Stop requiring a second factor; whoever has one must still use it
      tags:
        - SecondFactor
      x-right: admin.change
      x-roles:
        - administrator
    get:
      operationId: getSecondFactor
      parameters:
        - description: also list the people without a role
          in: query
          name: everybody
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FactorRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Whether roles need a second factor, and which accounts with a role have one
      tags:
        - SecondFactor
      x-right: admin.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    post:
      operationId: postSecondFactor
      parameters:
        - description: of all people, everywhere
          in: query
          name: everybody
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FactorRule'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Require a second factor for all roles in the console, or of everybody
      tags:
        - SecondFactor
      x-right: admin.change
      x-roles:
        - administrator
  /self:
    get:
      operationId: getSelf
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Self'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The caller and the allowed actions
      tags:
        - Self
  /self/tokens:
    get:
      operationId: getSelfTokens
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Token'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The tokens that act as the caller, whoever has issued them
      tags:
        - Self
      x-right: token.own
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
    post:
      operationId: postSelfTokens
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/OwnToken'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Issue a short-lived token to the caller; it ends no later than the token of the request
      tags:
        - Self
      x-right: token.own
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /self/tokens/{token}:
    delete:
      operationId: deleteSelfTokensByToken
      parameters:
        - in: path
          name: token
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Revoke a token of the caller, and those that were issued with it
      tags:
        - Self
      x-right: token.own
      x-roles:
        - administrator
        - reviewer
        - compliance-officer
  /sign-ins:
    delete:
      operationId: deleteSignIns
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SignedOutAll'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: End the sign-ins, tokens and connections of all users
      tags:
        - SignIns
      x-right: admin.change
      x-roles:
        - administrator
  /single-sign-on:
    get:
      operationId: getSingleSignOn
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SingleSignOn'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Accounts and sign-ins that the single sign-on provider cannot end, and people with two accounts
      tags:
        - SingleSignOn
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /sip/trace:
    post:
      operationId: postSipTrace
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SIPTraceRequest'
        required: true
      responses:
        "200":
          content:
            application/x-ndjson:
              schema:
                contentMediaType: application/x-ndjson
                contentSchema:
                  items:
                    $ref: '#/components/schemas/SIPTraceRecord'
                  type: array
                format: binary
                type: string
          description: one JSON object per line
        default:
          $ref: '#/components/responses/Problem'
      summary: The SIP messages of a user or an IP address on all nodes, without credentials, names and texts
      tags:
        - Sip
      x-right: sip.trace
      x-roles:
        - administrator
        - operator
  /status:
    get:
      operationId: getStatus
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/NodeStatus'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Status of all nodes; one that does not answer within 2 s is down
      tags:
        - Status
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /supervisions:
    get:
      operationId: getSupervisions
      parameters:
        - description: include removed ones whose items are all closed
          in: query
          name: removed
          schema:
            type: boolean
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Supervision'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Supervisions, by number
      tags:
        - Supervisions
      x-right: supervision.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /supervisions/{supervision}:
    delete:
      operationId: deleteSupervisionsBySupervision
      parameters:
        - in: path
          name: supervision
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: End a supervision after its current period
      tags:
        - Supervisions
      x-right: supervision.change
      x-roles:
        - administrator
        - compliance-officer
    get:
      operationId: getSupervisionsBySupervision
      parameters:
        - in: path
          name: supervision
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Supervision'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One supervision, even if it is removed
      tags:
        - Supervisions
      x-right: supervision.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    put:
      operationId: putSupervisionsBySupervision
      parameters:
        - in: path
          name: supervision
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SupervisionChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Supervision'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create or change a supervision; all changes but those of the reviewers wait for the next period
      tags:
        - Supervisions
      x-right: supervision.change
      x-roles:
        - administrator
        - compliance-officer
  /supervisions/{supervision}/proof:
    get:
      operationId: getSupervisionsBySupervisionProof
      parameters:
        - in: path
          name: supervision
          required: true
          schema:
            type: string
        - description: 'begin with the period that was open then; default: the first'
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: 'end with the period that was open then; default: the latest'
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: size of an earlier checkpoint, for a consistency proof
          in: query
          name: earlier
          schema:
            format: int64
            type: integer
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give true'
          in: query
          name: cover
          schema:
            type: boolean
        - description: a new id of your choice, for GET /downloads/{download}
          in: query
          name: download
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/zip:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: A signed report of a supervision, also a removed one, as one zip file for parley-verify. It has no texts. If the rest cannot be written, the connection is aborted
      tags:
        - Supervisions
      x-recorded: true
      x-right: supervision.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
  /units:
    get:
      operationId: getUnits
      parameters:
        - description: words in the distinguished name or description
          in: query
          name: filter
          schema:
            type: string
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Unit'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Organisational units, by distinguished name
      tags:
        - Units
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postUnits
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UnitChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Unit'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Unit'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create an organisational unit
      tags:
        - Units
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /units/{unit}:
    delete:
      operationId: deleteUnitsByUnit
      parameters:
        - in: path
          name: unit
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove an empty organisational unit that has no policy, and that no category refers to
      tags:
        - Units
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
    get:
      operationId: getUnitsByUnit
      parameters:
        - in: path
          name: unit
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Unit'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One organisational unit
      tags:
        - Units
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    patch:
      operationId: patchUnitsByUnit
      parameters:
        - in: path
          name: unit
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UnitChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Unit'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change or move an organisational unit
      tags:
        - Units
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /upgrade:
    get:
      operationId: getUpgrade
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Upgrade'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Whether the upgrade is finished, what prevents that, and whose access it has widened
      tags:
        - Upgrade
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /upgrade/finish:
    post:
      operationId: postUpgradeFinish
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Upgrade'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make the pool write the newest format; afterwards no node can go back to an earlier release
      tags:
        - Upgrade
      x-right: pool.change
      x-roles:
        - administrator
        - operator
  /upkeep:
    get:
      operationId: getUpkeep
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Upkeep'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: The last backup and drill
      tags:
        - Upkeep
      x-right: pool.read
      x-roles:
        - administrator
        - auditor
        - operator
        - compliance-officer
  /users:
    get:
      operationId: getUsers
      parameters:
        - description: words in the address or display name
          in: query
          name: filter
          schema:
            type: string
        - description: only users in one of these groups, units or domains, directly or not
          in: query
          name: member_of
          schema:
            items:
              type: string
            type: array
        - description: 'only users to whom one of these policies is granted; empty: those without one'
          in: query
          name: policy
          schema:
            items:
              type: string
            type: array
        - description: only users who may use persistent chat, or only those who may not
          in: query
          name: enabled
          schema:
            type: boolean
        - description: only guests, or only the others
          in: query
          name: guests
          schema:
            type: boolean
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: 'maximum number of results, 0 to 2147483647; default: all'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: leave out so many results at the start; the header Parley-Total has the number of all
          in: query
          name: skip
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/User'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Accounts, by address
      tags:
        - Users
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    post:
      operationId: postUsers
      parameters:
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UserChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/User'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/User'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Create an account
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}:
    delete:
      operationId: deleteUsersByUser
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove an account with its sessions and roles
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
    get:
      operationId: getUsersByUser
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: 'maximum number of principals in each list of an object; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/User'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One user
      tags:
        - Users
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
    patch:
      operationId: patchUsersByUser
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return principals as objects with details, not as strings
          in: query
          name: as_object
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UserChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/User'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change an account; a disabled user leaves all rooms
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}/accept-groups:
    post:
      operationId: postUsersByUserAcceptGroups
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/acceptedGroups'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Apply the changes from the single sign-on provider's groups claim that wait for a user
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}/binding:
    delete:
      operationId: deleteUsersByUserBinding
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Unbound'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Undo the binding of an account to single sign-on, and end its password, sign-ins and tokens
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}/erase:
    post:
      operationId: postUsersByUserErase
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/UserErased'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Erase what a person has written, and list what stays; what_if gets the same answer
      tags:
        - Users
      x-right: message.remove
      x-roles:
        - administrator
  /users/{user}/password-link:
    post:
      operationId: postUsersByUserPasswordLink
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: also send the link by mail
          in: query
          name: mail
          schema:
            type: boolean
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/PasswordLink'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a link with which a user sets a password, once and within 7 days; each request makes a new one, which replaces the last
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}/profile:
    delete:
      operationId: deleteUsersByUserProfile
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/clearedProfile'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Empty the profile of a user, who may have left, and let the pool erase its earlier versions
      tags:
        - Users
      x-right: message.remove
      x-roles:
        - administrator
  /users/{user}/second-factor-link:
    post:
      operationId: postUsersByUserSecondFactorLink
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              type: object
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/EnrolmentLink'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make a link with which a signed-in user enrols a first second factor, once and within 7 days
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}/second-factors:
    delete:
      operationId: deleteUsersByUserSecondFactors
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/FactorsReset'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove all second factors and recovery codes of a user, and sign the user's browsers out
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
  /users/{user}/sign-ins:
    delete:
      operationId: deleteUsersByUserSignIns
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: only these
          in: query
          name: id
          schema:
            items:
              type: string
            type: array
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SignedOut'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: End all sign-ins, tokens and connections of a user, or one; after the answer no node accepts them
      tags:
        - Users
      x-right: user.change
      x-roles:
        - administrator
        - user-administrator
    get:
      operationId: getUsersByUserSignIns
      parameters:
        - in: path
          name: user
          required: true
          schema:
            type: string
        - description: fail unless this is the domain of the pool
          in: query
          name: pool
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/SignIn'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Sign-ins, tokens and connections of a user, oldest first
      tags:
        - Users
      x-right: user.read
      x-roles:
        - administrator
        - auditor
        - user-administrator
        - compliance-officer
  /walls:
    get:
      operationId: getWalls
      parameters:
        - description: 'maximum number of frozen rooms, and of entries in each list of people; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: leave out the review, a recorded read of the log
          in: query
          name: brief
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: '#/components/schemas/Wall'
                type: array
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Information barriers, by name; always without the review
      tags:
        - Walls
      x-right: wall.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    post:
      operationId: postWalls
      parameters:
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: 'with what_if: also replay the audit log as if the barrier had been made then; that is recorded as a read'
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: 'with what_if: maximum length of each list; default 100. The counts are complete'
          in: query
          name: result_size
          schema:
            format: int64
            type: integer
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewWall'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WallOrTrial'
          description: with what_if
        "201":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/WallOrTrial'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Make an information barrier; it freezes the rooms that have both sides, or in which they have written
      tags:
        - Walls
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
  /walls/{wall}:
    delete:
      operationId: deleteWallsByWall
      parameters:
        - in: path
          name: wall
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Removed'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Remove an information barrier
      tags:
        - Walls
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
    get:
      operationId: getWallsByWall
      parameters:
        - in: path
          name: wall
          required: true
          schema:
            type: string
        - description: 'maximum number of frozen rooms, and of entries in each list of people; default or 0: all'
          in: query
          name: list_size
          schema:
            format: int64
            type: integer
        - description: leave out the review, a recorded read of the log
          in: query
          name: brief
          schema:
            type: boolean
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Wall'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: One information barrier, by name or GUID
      tags:
        - Walls
      x-right: wall.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
    patch:
      operationId: patchWallsByWall
      parameters:
        - in: path
          name: wall
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/WallChange'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Wall'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Change the exempt rooms of an information barrier
      tags:
        - Walls
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
  /walls/{wall}/choose:
    post:
      operationId: postWallsByWallChoose
      parameters:
        - in: path
          name: wall
          required: true
          schema:
            type: string
        - description: return what the change would write, without writing it
          in: query
          name: what_if
          schema:
            type: boolean
        - description: why you do this, one line of at most 1024 bytes; the log records it with the change
          in: query
          name: reason
          schema:
            type: string
        - description: confirm the losses that the problem needs_force lists
          in: query
          name: force
          schema:
            type: boolean
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/SideChoice'
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Wall'
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: Give frozen rooms to one side of an information barrier, for good
      tags:
        - Walls
      x-right: wall.change
      x-roles:
        - administrator
        - compliance-officer
  /walls/{wall}/proof:
    get:
      operationId: getWallsByWallProof
      parameters:
        - in: path
          name: wall
          required: true
          schema:
            type: string
        - description: 'start of the period; default: since the barrier was set'
          in: query
          name: since
          schema:
            format: date-time
            type: string
        - description: 'its end; default: now, or the removal of the barrier'
          in: query
          name: until
          schema:
            format: date-time
            type: string
        - description: size of an earlier checkpoint, for a consistency proof
          in: query
          name: earlier
          schema:
            format: int64
            type: integer
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give true'
          in: query
          name: cover
          schema:
            type: boolean
        - description: 'has no effect: the answer always has the newest format. For the same from a node of 0.7, give 3'
          in: query
          name: version
          schema:
            enum:
              - "3"
            type: string
        - description: 'of the time before the period, include only what decides who may read which room; false: all events since the pool began'
          in: query
          name: short
          schema:
            type: boolean
            x-default: true
        - description: a new id of your choice, for GET /downloads/{download}
          in: query
          name: download
          schema:
            type: string
        - description: why you read this, one line of at most 1024 bytes; the log records it with the read
          in: query
          name: purpose
          schema:
            type: string
      responses:
        "200":
          content:
            application/zip:
              schema:
                format: binary
                type: string
          description: done
        default:
          $ref: '#/components/responses/Problem'
      summary: A signed report on whether an information barrier held, also a removed one, as one zip file for parley-verify. It has no messages. If the rest cannot be written, the connection is aborted
      tags:
        - Walls
      x-recorded: true
      x-right: wall.read
      x-roles:
        - administrator
        - auditor
        - compliance-officer
security:
  - token: []
servers:
  - url: /api/v1

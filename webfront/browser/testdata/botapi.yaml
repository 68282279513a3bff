paths:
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
schemas:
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

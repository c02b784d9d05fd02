// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Requests to the member.

/** The current user; the token is null until login. */
export const user = {token: null};

export class NoResponse extends Error {}

/** Calls the member's JSON gateway like any other client. */
export async function post(path, body) {
  const response = await fetch(path, {
    method: 'POST',
    headers: {'Content-Type': 'application/json', ...(user.token && {Authorization: user.token})},
    body: JSON.stringify(body),
  }).catch(cause => {
    throw new NoResponse('The member does not respond.', {cause});
  });
  if (response.status === 404 && !response.headers.get('Content-Type')?.includes('json')) {
    throw new Error(
      'Keys are not shown, because this member runs with --enable-grpc-gateway=false.',
    );
  }
  const json = await response.json();
  if (!response.ok) throw new Error(json.message);
  return json;
}
